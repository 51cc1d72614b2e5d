using System.ComponentModel;

namespace Netcd.Core.Bootstrap;

/// <summary>
/// The member must be stopped and opened again to continue a repair or a takeover, to rejoin, or because its data
/// directory is back. The <c>etcd</c> program and embedded members do this themselves.
/// </summary>
[EditorBrowsable(EditorBrowsableState.Never)]
#pragma warning disable CS0618 // Hosts that catch the former type must still restart the member.
public sealed class MemberRestartException : RepairRestartException
#pragma warning restore CS0618
{
    internal MemberRestartException(RestartReason reason, string message)
        : base(message) => Reason = reason;

    internal RestartReason Reason { get; }
}
