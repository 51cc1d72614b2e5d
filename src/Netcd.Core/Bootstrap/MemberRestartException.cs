namespace Netcd.Core.Bootstrap;

/// <summary>
/// The member must be stopped and opened again to continue a repair or a takeover, to rejoin, or because its data
/// directory is back. The <c>etcd</c> program and embedded members do this themselves.
/// </summary>
public sealed class MemberRestartException : IOException
{
    internal MemberRestartException(RestartReason reason, string message)
        : base(message) => Reason = reason;

    internal RestartReason Reason { get; }
}
