namespace Netcd.Core.Duties.Integrity;

/// <summary>Whether a member's keys are fit to replace a damaged database.</summary>
internal enum SourceVerdict
{
    /// <summary>Most members that responded have the same keys, or there is no witness and no known doubt.</summary>
    Trusted,

    /// <summary>At least as many members have other keys as have these.</summary>
    Contradicted,

    /// <summary>The keys could not be compared, so the question must be asked again.</summary>
    Unconfirmed,
}
