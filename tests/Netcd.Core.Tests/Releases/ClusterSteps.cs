using System.Text;
using Google.Protobuf;
using Netcd.Core.Bootstrap;
using Netcd.Core.Host.Offline;
using Netcd.Core.State.Auth;
using Netcd.Core.Tests.Clusters;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Storage.Disk;
using Netcd.Storage.Disk.Memory;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Tests.Releases;

/// <summary>Steps that the tests of versions and replays share.</summary>
internal static class ClusterSteps
{
    public const string DatabasePath = "/data/member/snap/db";

    /// <summary>Starts a cluster and waits for its version.</summary>
    public static TestCluster Settle(this TestCluster cluster)
    {
        cluster.Start().Run(() => cluster.Members.All(
            static m => m.Member!.Membership.View.ClusterVersion == m.Member.Membership.Release.Line));
        return cluster;
    }

    /// <summary>Starts a member, after stopping it if it runs, and waits until it serves or has refused.</summary>
    public static void Restart(this TestCluster cluster, TestMember member, MemberOptions? options = null)
    {
        if (member.IsRunning)
        {
            member.Stop();
        }

        Exception? earlier = member.StartError;
        member.Options = options ?? member.Options;
        member.Start();
        cluster.Run(() => member.IsAnnounced || (member.StartError ?? earlier) != earlier);
    }

    /// <summary>Proposes a request at the first member without any check, as etcd does.</summary>
    public static EtcdError ProposeUnchecked(
        this TestCluster cluster, InternalRequestKind kind, IMessage request, AuthCaller caller = default)
    {
        byte[] user = Encoding.UTF8.GetBytes(caller.Name ?? "");
        return cluster.Do(async () => await cluster.Members[0].Member!.Proposer.ProposeAsync(
            id => InternalRequestWriter.Encode(kind, request.ToByteArray(), id, user, caller.Revision))).Error;
    }

    /// <summary>Stops all members, and restores each from the database of the first.</summary>
    /// <remarks>It is restored like a backup, or like a copied file with <paramref name="asFile"/>.</remarks>
    public static void Restore(this TestCluster cluster, ulong bump, bool asFile = false)
    {
        cluster.Running.ToList().ForEach(static member => member.Stop());
        using IDiskFile source = cluster.Members[0].Disk.Open(DatabasePath, OpenMode.Read);
        foreach (TestMember member in cluster.Members)
        {
            var options = new SnapshotRestoreOptions
            {
                SnapshotPath = "/snapshot",
                SkipHashCheck = asFile,
                Name = member.Options.Name,
                DataDirectory = "/data",
                InitialCluster = cluster.InitialCluster,
                PeerUrls = member.Url,
                BumpRevision = bump,
            };
            member.Disk = new MemoryDisk();
            var restore = new SnapshotRestore(options, member.Disk, cluster.Clock, NullLog.Instance);
            if (asFile)
            {
                Copy(options.SnapshotPath);
                restore.Run();
            }
            else
            {
                restore.RunFrom(Copy);
            }

            RestoreFacts Copy(string path)
            {
                using IDiskFile copy = member.Disk.Open(path, OpenMode.CreateNew);
                source.CopyTo(copy);
                return new();
            }
        }
    }

    /// <summary>Stops all members, and restores some from the data directory on a saved disk.</summary>
    public static void RestoreFrom(
        this TestCluster cluster, MemoryDisk saved, IEnumerable<TestMember> members, ulong? bump = null)
    {
        cluster.Running.ToList().ForEach(static member => member.Stop());
        foreach (TestMember member in members)
        {
            var options = new SnapshotRestoreOptions
            {
                SnapshotPath = "/old/member/snap/db",
                SkipHashCheck = true,
                Name = member.Options.Name,
                DataDirectory = "/data",
                InitialCluster = cluster.InitialCluster,
                PeerUrls = member.Url,
                BumpRevision = bump,
            };
            member.Disk = saved.Clone();
            member.Disk.DeleteDirectory("/old");
            member.Disk.Rename("/data", "/old");
            new SnapshotRestore(options, member.Disk, cluster.Clock, NullLog.Instance).Run();
        }
    }

    /// <summary>Stops all members, and starts them on databases that look as if netcd 0.4 had written them.</summary>
    public static void RestartAsLegacy(this TestCluster cluster)
    {
        foreach (TestMember member in cluster.Members)
        {
            member.Stop();
            member.MarkAsLegacy();
        }

        cluster.Settle();
    }

    /// <summary>Makes the database of a stopped member look as if netcd 0.4 had written it.</summary>
    public static void MarkAsLegacy(this TestMember member)
    {
        const int MarkAt = 104;
        using IDiskFile file = member.Disk.Open(DatabasePath, OpenMode.ReadWrite);
        file.Write(new byte[8], MarkAt);
        file.Write(new byte[8], 4096 + MarkAt);
    }
}
