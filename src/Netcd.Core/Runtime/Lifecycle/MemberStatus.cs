namespace Netcd.Core.Runtime.Lifecycle;

/// <summary>The statuses of a member. Host/README.md describes them.</summary>
internal enum MemberStatus
{
    Unconfirmed,
    TakingOver,
    Starting,
    Repairing,
    Serving,
    Divergent,

    // The remaining statuses end a run. A member moves among them only in this order.
    DataLost,
    DirectoryLost,
    Removed,
    Stopping,
}
