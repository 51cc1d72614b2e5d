namespace Netcd.Core.Bootstrap;

/// <summary>Looks into a member's backup location before that member bootstraps a cluster.</summary>
internal interface IEarlierBackups
{
    /// <summary>Returns the members that have recorded keys of any cluster, where 0 stands for a client.</summary>
    Task<ulong[]> FindRecordersAsync(CancellationToken cancellation);
}
