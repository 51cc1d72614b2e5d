using Netcd.Core.Bootstrap;
using Netcd.Server.Hosting;
using Netcd.Storage.Disk;
using Netcd.Storage.Disk.Local;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Classic.Standby;

/// <summary>What etcd 0.x did before a member started: set old data aside when asked to, join a running cluster.</summary>
internal static class ClassicStart
{
    private static readonly string[] OldFiles = ["log", "conf", "snapshot"];

    /// <summary>Options of a new member that <c>-peers</c> tells to join a cluster; of any other as they are.</summary>
    /// <exception cref="BootstrapException">No peer let this member in.</exception>
    public static async Task<EtcdOptions> JoinAsync(EtcdOptions options, ILog log, CancellationToken cancellation) =>
        options.Classic.Peers.Count == 0 || WriteAheadLog.Exists(new LocalDisk(), options.EffectiveWalDir)
            ? options
            : await ClassicJoin.RunAsync(options, ClassicJoin.Patience, log, cancellation);

    /// <summary>Moves aside what a member of any version left in the data directory.</summary>
    /// <exception cref="BootstrapException">A server runs on that data.</exception>
    public static void SetDataAside(EtcdOptions options, IDisk disk, ILog log)
    {
        if (WriteAheadLog.IsInUse(disk, options.EffectiveWalDir))
        {
            throw new BootstrapException($"a server is running on the data in {options.DataDir}; stop it first");
        }

        new SetAsideData(disk, options.DataDir, log)
            .MoveMember(options.WalDir.Length > 0 ? options.WalDir : null, OldFiles);

        // This file holds only the addresses of the cluster.
        disk.Delete(Path.Join(options.DataDir, "standby_info"));
    }
}
