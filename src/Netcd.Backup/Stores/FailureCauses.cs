namespace Netcd.Backup.Stores;

/// <summary>Attaches a <see cref="FailureCause"/> to an exception of any type.</summary>
internal static class FailureCauses
{
    /// <summary>Sets the cause, and returns the same exception.</summary>
    public static T Because<T>(this T failure, FailureCause cause)
        where T : Exception
    {
        failure.Data[nameof(FailureCause)] = cause;
        return failure;
    }

    public static FailureCause Cause(this Exception failure) =>
        failure.Data[nameof(FailureCause)] is FailureCause cause ? cause : FailureCause.Unknown;
}
