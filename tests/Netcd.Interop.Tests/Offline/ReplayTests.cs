using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using Netcd.Interop.Tests.Cluster;
using Netcd.Interop.Tests.Cluster.Load;
using Netcd.Interop.Tests.Support;
using Netcd.Protocol.Rpc;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk.Local;
using Netcd.Telemetry.Logging;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Offline;

/// <summary><c>etcdutl replay</c> on the files of a running etcd.</summary>
public sealed class ReplayTests : IDisposable
{
    private readonly TempFolder _files = new();

    public static TheoryData<string> Versions => UpstreamVersionTests.Versions;

    public void Dispose() => _files.Dispose();

    [ExtendedTheory]
    [MemberData(nameof(Versions), DisableDiscoveryEnumeration = true)]
    public async Task Random_requests_match_across_leader_changes_and_Raft_snapshots(string version)
    {
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(new ClusterOptions
        {
            Kinds = [RealEtcd.All[Version.Parse(version)], Subject.Kind],
            EmulatedVersion = $"3.{Math.Max(5, Version.Parse(version).Minor)}",
            Arguments = static _ => ["--bcrypt-cost=4", "--snapshot-count=50"],
        });
        await cluster.RunAsync(async () =>
        {
            EtcdProcess etcd = cluster.Members[0].Process;
            await ClusterVersion.BecomesAsync(cluster.Members[1].Process, Version.Parse(version).ToString(2) + ".0");
            var calls = new RandomCalls(cluster, cluster.Members[1], seed: 2) { Through = cluster.Members[0] };
            Run(etcd, "put mark 0", "snapshot save @0");
            await calls.AddUsersAsync();
            int rounds = 4 * Subject.Rounds;
            for (int round = 1; round <= rounds; round++)
            {
                await cluster.MoveLeaderAsync(cluster.Members[round % 2]);
                await calls.RunAsync(100);
                Run(etcd, $"put mark {round}", $"snapshot save @{round}");
                Replay(0, $"{round - 1}", $"{round}", etcd);
            }

            string report = Replay(0, "0", $"{rounds}", etcd);
            string[] kinds = ["transaction", "lease-revoke", "compaction", "user-or-role", "alarm\n", "leader-change"];
            Assert.All(kinds, kind => Assert.Contains(kind, report));
            Assert.NotEmpty(Directory.GetFiles(Path.Join(etcd.DataDirectory, "member/snap"), "*.snap"));
        });
    }

    [ExtendedFact]
    public async Task Every_kind_of_alteration_is_reported_and_the_inputs_stay_unchanged()
    {
        await using EtcdProcess etcd = await EtcdProcess.StartAsync(RealEtcd.V35.Etcd);
        Run(etcd, "snapshot save @a", "put k secret-1", "put k secret-2", "lease grant 600", "user add u:p");
        Run(etcd, "role add r", "snapshot save @b");
        await etcd.KillAsync();
        string[] Digest() => [.. DirectoryDigest.Of(etcd.DataDirectory), .. DirectoryDigest.Of(_files.Path)];
        string[] before = Digest();
        Assert.Contains("does not test reads, watches or speed", Replay(0, "a", "b", etcd));
        Assert.Equal(before, Digest());

        byte[] alarm = new AlarmMember { MemberID = 1, Alarm = AlarmType.Nospace }.ToByteArray();
        (string Bucket, Action<WriteBucket> Change, string Subject)[] alterations =
        [
            ("key", bucket => Replace(bucket, "secret-1", "secret-x"), "revision 2, key \"k\""),
            ("key", bucket => bucket.Delete(RevisionKey(3)), "revision 3, key \"k\""),
            ("key", bucket => bucket.Put(RevisionKey(4), First(bucket).Value), "revision 4, key \"k\""),
            ("lease", bucket => bucket.Delete(First(bucket).Key), "at lease "),
            ("authUsers", bucket => Replace(bucket, "$2a$", "$2b$"), "another password"),
            ("authRoles", bucket => bucket.Delete("r"u8), "role \"r\""),
            ("auth", bucket => bucket.Put("authEnabled"u8, [1]), "authEnabled"),
            ("alarm", bucket => bucket.Put(alarm, []), "alarm NOSPACE of member 1"),
        ];
        foreach ((string bucket, Action<WriteBucket> change, string subject) in alterations)
        {
            Alter("b", "altered", bucket, change);
            string report = Replay(1, "a", "altered", etcd);
            Assert.Contains(subject, report);
            Assert.DoesNotContain("secret", report);
        }

        File.WriteAllBytes(_files["altered"], [.. File.ReadAllBytes(_files["b"])[..^32], .. new byte[32]]);
        Assert.Contains("does not match its checksum", Replay(2, "a", "altered", etcd));
    }

    [ExtendedFact]
    public async Task Snapshots_that_were_saved_during_a_compaction_match()
    {
        await using EtcdProcess etcd = await EtcdProcess.StartAsync(RealEtcd.V35.Etcd, new EtcdOptions
        {
            Arguments = ["--experimental-compaction-batch-limit=1", "--experimental-compaction-sleep-interval=1h"],
        });
        Run(etcd, "snapshot save @a", "put k 1", "put k 2", "put k 3", "del k", "compaction 5", "snapshot save @b");
        Run(etcd, "put k 4", "snapshot save @c");

        Assert.Contains("Finishing its compaction", Replay(0, "a", "b", etcd));
        Replay(0, "b", "c", etcd);
    }

    [ExtendedFact]
    public async Task A_term_that_etcd_3_4_has_inherited_is_ignored()
    {
        await using EtcdProcess etcd = await EtcdProcess.StartAsync(RealEtcd.V34.Etcd);
        Run(etcd, "put one 1", "snapshot save @a", "put two 2", "snapshot save @b");
        Alter("b", "term", "meta", static meta => meta.Put("term"u8, [0, 0, 0, 0, 0, 0, 1, 0]));

        Replay(0, "a", "term", etcd);
    }

    [ExtendedFact]
    public async Task Inputs_that_prove_nothing_get_no_verdict()
    {
        await using EtcdProcess etcd = await EtcdProcess.StartAsync(RealEtcd.V35.Etcd);
        await using EtcdProcess other = await EtcdProcess.StartAsync(RealEtcd.V35.Etcd);
        Run(etcd, "snapshot save @a", "alarm list", "snapshot save @idle", "put one 1", "put two 2");
        Run(etcd, "snapshot save @b");
        Run(other, "put one 1", "put two 2", "snapshot save @other");
        Alter("b", "later", "meta", static meta => meta.Put("consistent_index"u8, [0, 0, 0, 0, 0, 0, 1, 0]));
        Alter("b", "term", "meta", static meta => meta.Put("term"u8, [0, 0, 0, 0, 0, 0, 1, 0]));

        Assert.Contains("no writes", Replay(2, "a", "a", etcd));
        Assert.Contains("no writes", Replay(2, "a", "idle", etcd));
        Assert.Contains("older snapshot first", Replay(2, "b", "a", etcd));
        Assert.Contains("another cluster", Replay(2, "a", "b", other));
        Assert.Contains("another cluster", Replay(2, "a", "other", etcd));
        Assert.Contains("another cluster", Replay(2, "a", "term", etcd));
        Assert.Contains("does not cover", Replay(2, "a", "later", etcd));
        Assert.Contains("no such file", Replay(2, "a", "missing", etcd));

        // The same flags give a new cluster the same IDs.
        await etcd.KillAsync();
        Directory.Delete(etcd.DataDirectory, recursive: true);
        await etcd.RestartAsync();
        Run(etcd, "put x 1", "put y 2", "put z 3", "put z 4");
        Assert.Contains("another cluster", Replay(2, "a", "b", etcd));
    }

    private static byte[] RevisionKey(long revision)
    {
        byte[] key = [.. new byte[8], (byte)'_', .. new byte[8]];
        BinaryPrimitives.WriteInt64BigEndian(key, revision);
        return key;
    }

    private static (byte[] Key, byte[] Value) First(WriteBucket bucket)
    {
        BoltCursor cursor = bucket.OpenCursor();
        Assert.True(cursor.First());
        return (cursor.Key.ToArray(), cursor.Value.ToArray());
    }

    private static void Replace(WriteBucket bucket, string text, string replacement)
    {
        (byte[] key, byte[] value) = First(bucket);
        bucket.Put(key, Encoding.Latin1.GetBytes(Encoding.Latin1.GetString(value).Replace(text, replacement)));
    }

    /// <summary>Writes a changed copy of a snapshot that has a valid checksum.</summary>
    private void Alter(string from, string to, string bucket, Action<WriteBucket> change)
    {
        File.WriteAllBytes(_files[to], File.ReadAllBytes(_files[from])[..^32]);
        using (var file = BoltDatabase.Open(new LocalDisk(), _files[to], new() { GrowthStep = 0 }, NullLog.Instance))
        {
            using WriteTransaction write = file.BeginWrite();
            change(write.GetOrCreateBucket(Encoding.ASCII.GetBytes(bucket)));
            write.Commit();
        }

        File.AppendAllBytes(_files[to], SHA256.HashData(File.ReadAllBytes(_files[to])));
    }

    /// <summary>Runs commands of etcdctl, in which <c>@name</c> is a file of this test.</summary>
    private void Run(EtcdProcess etcd, params string[] commands)
    {
        foreach (string command in commands)
        {
            string[] words = [.. command.Split(' ').Select(word => word[0] == '@' ? _files[word[1..]] : word)];
            CommandResult result = OwnCtl.RunHere([.. words, "--command-timeout=25s"], null, etcd.Endpoint, "3");
            Assert.True(result.ExitCode == 0, result.StderrText);
        }
    }

    private string Replay(int status, string before, string after, EtcdProcess etcd)
    {
        CommandResult result = OwnUtl.Run(
            "replay", _files[before], _files[after], "--data-dir", etcd.DataDirectory, "--temp-dir", _files.Path);
        string output = result.StdoutText + result.StderrText;
        Assert.True(result.ExitCode == status, $"exit status {result.ExitCode}: {output}");
        Assert.Equal(status == 0, output.Contains("Match:", StringComparison.Ordinal));
        return output;
    }
}
