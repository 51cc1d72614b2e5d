namespace Netcd.Core.Bootstrap;

/// <summary>Keeps a member without its volume from bootstrapping an empty cluster beside its backup.</summary>
internal static class EarlierBackup
{
    /// <summary>Returns why the member must not bootstrap, or null.</summary>
    /// <param name="options">The member's settings.</param>
    /// <param name="cluster">The cluster that it would bootstrap.</param>
    /// <param name="recorders">The members that have recorded keys of that cluster in the backup location.</param>
    /// <param name="isRunning">Whether that cluster runs, so that this may be an initial member that is late.</param>
    public static string? FindRefusal(
        MemberOptions options, FormedCluster cluster, ulong[] recorders, bool isRunning) =>
        recorders.Length == 0 || (isRunning && !recorders.Contains(cluster.SelfId)) ? null
        : $"refusing to bootstrap an empty cluster: {options.DataDirectory} has no data, but the backup location has "
            + $"keys of cluster {cluster.ClusterId:x}. Check that the volume is mounted"
            + (cluster.Members.Length > 1 ? ", and start any members that still have their data first" : "")
            + $". If all data is lost, run `etcdutl restore {options.BackupArguments} "
            + $"{RecoveryAdvice.RestoreFlags(options)}`. For a new cluster, set another --initial-cluster-token or "
            + "--backup-to";
}
