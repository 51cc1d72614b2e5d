namespace Netcd.Core.Lifecycle;

/// <summary>The statuses of a member. LocalMember/README.md describes them.</summary>
internal enum MemberStatus
{
    Unconfirmed,
    Starting,
    Repairing,
    Serving,

    // The remaining statuses end a run. A member moves among them only in this order.
    DataLost,
    DirectoryLost,
    Removed,
    Stopping,
}
