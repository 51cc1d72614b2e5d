namespace Netcd.Restoring;

/// <summary>The result of a <see cref="GuardedWrite"/>.</summary>
internal enum WriteOutcome
{
    Written,

    /// <summary>Another client changed the key after it was read.</summary>
    Conflict,

    /// <summary>The lease expired after it was looked up.</summary>
    LeaseExpired,
}
