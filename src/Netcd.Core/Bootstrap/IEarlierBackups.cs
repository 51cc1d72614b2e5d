namespace Netcd.Core.Bootstrap;

/// <summary>Looks into a member's backup location before that member bootstraps a cluster.</summary>
internal interface IEarlierBackups
{
    /// <summary>Returns the members that have recorded keys of any cluster, and the revision to restore.</summary>
    /// <remarks>Among the members, 0 stands for a client.</remarks>
    Task<(ulong[] Recorders, long Revision)> FindAsync(CancellationToken cancellation);
}
