using Google.Protobuf;
using Netcd.Core.Host.Offline;
using Netcd.Core.State.Watch;
using Netcd.Core.Tests.Releases;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Storage.Disk.Memory;

namespace Netcd.Core.Tests.Clusters;

/// <summary>Mishaps after which a member would lose writes or miss changes without any error.</summary>
public sealed class SilentLossTests
{
    private TestCluster _cluster = null!;

    private TestMember First => _cluster.Members[0];

    [Theory]
    [InlineData("lagging")]
    [InlineData("lagging behind a compaction")]
    [InlineData("rolled back")]
    [InlineData("rolled back and compacted")]
    public void A_snapshot_keeps_the_old_database_only_if_it_contradicts_it(string majority)
    {
        _cluster = new TestCluster(1, 3, static o => o with { SnapshotCount = 20, SnapshotCatchUpEntries = 5 }).Start();
        (TestMember[] others, TestMember third) = ([.. _cluster.Members.Take(2)], _cluster.Members[2]);
        bool isRolledBack = majority.StartsWith("rolled back", StringComparison.Ordinal);
        Put("first");
        _cluster.Agree();
        MemoryDisk[] images = [.. others.Select(static member => member.Disk.Clone())];
        Put("only copy");
        _cluster.Agree();
        third.Stop();
        for (int round = 0; round < 3; round++)
        {
            // The restarts raise the term above that of the third member.
            Array.ForEach(others, static member => member.Stop());
            foreach ((TestMember member, MemoryDisk image) in others.Zip(images))
            {
                member.Disk = isRolledBack && round == 0 ? image : member.Disk;
                member.Start();
            }

            _cluster.Run(() => others.All(static member => member.IsAnnounced));
            Enumerable.Range(0, 30).ToList().ForEach(i => Put($"{round}/{i}"));
        }

        if (majority.Contains("compact", StringComparison.Ordinal))
        {
            Put("only copy");
            _cluster.ProposeUnchecked(
                InternalRequestKind.Compaction,
                new CompactionRequest { Revision = First.Member!.Store.CurrentRevision });
            _cluster.RunFor(TimeSpan.FromSeconds(1));
        }

        third.Start();
        _cluster.Run(() => third.IsAnnounced);

        Assert.True(third.Log.Has("applied snapshot"));
        Assert.Equal(
            isRolledBack ? ["first", "only copy"] : [],
            third.Disk.List("/data/divergent").Where(static name => name.StartsWith("db", StringComparison.Ordinal))
                .SelectMany(name => KeysIn(third.Disk, "/data/divergent/" + name)));
    }

    [Fact]
    public void A_forgotten_force_new_cluster_is_refused_once_the_others_are_a_quorum()
    {
        _cluster = new TestCluster(1, 1, static o => o with { ForceNewCluster = true }).Start();
        Restart();
        foreach (bool isLearner in (bool[])[true, false])
        {
            MemberChanges.Add(_cluster, 0, $"http://learner-{isLearner}:2380", isLearner);
            Restart();
            Assert.Single(First.Member!.Membership.View.Members);
        }

        foreach (string name in (string[])["second", "third"])
        {
            TestMember added = _cluster.Add(name, o => o with
            {
                IsNewCluster = false,
                InitialCluster = string.Join(',', _cluster.Members.Select(static m => $"{m.Options.Name}={m.Url}")
                    .Append($"{name}={o.PeerUrls[0]}")),
            });
            Assert.Equal(EtcdError.None, MemberChanges.Add(_cluster, 0, added.Url, isLearner: false));
            added.Start();
            _cluster.Run(() => added.IsAnnounced);
            _cluster.RunFor(TimeSpan.FromSeconds(10));
        }

        First.Stop();
        First.Start();
        _cluster.Run(() => First.StartError is not null || First.IsAnnounced);
        Assert.Contains("Remove --force-new-cluster", First.StartError?.Message);

        First.Options = First.Options with { ForceNewCluster = false };
        First.Start();
        _cluster.Run(() => First.IsAnnounced);
        Assert.Equal(3, First.Member!.Membership.View.Members.Length);
        First.Options = First.Options with { ForceNewCluster = true };
        First.Stop();
        First.Start();
        _cluster.Run(() => First.IsAnnounced);
        Assert.Single(First.Member!.Membership.View.Members);
    }

    [Theory]
    [InlineData(true, 4, 2)]
    [InlineData(true, 3, 0)]
    [InlineData(false, 9, 0)]
    public void A_watch_from_beyond_a_restored_revision_ends_as_compacted(bool isRestored, long start, long compacted)
    {
        _cluster = new TestCluster(1, 1, static o => o with { SnapshotCount = 3 }).Start();
        Put("k");
        if (isRestored)
        {
            _cluster.Restore(bump: 0);
            _cluster.Start();
        }

        // The member must remember the restore after its next Raft snapshot.
        Enumerable.Range(0, 5).ToList().ForEach(_ => Restart());

        Assert.Equal(compacted, Watch(First, start).Max(static response => response.CompactRevision));
    }

    [Fact]
    public void A_restored_member_that_is_only_behind_keeps_the_watch()
    {
        _cluster = new TestCluster(1, 3).Start();
        _cluster.Restore(bump: 0);
        _cluster.Start();
        TestMember slow = _cluster.Members.First(member => member != _cluster.Leader);
        slow.SlowLoop = ("apply", TimeSpan.FromSeconds(1));
        Array.ForEach(["a", "b", "k"], Put);
        Assert.InRange(slow.Member!.Store.CurrentRevision, 1, 2);

        Assert.Equal([0, 1], Watch(slow, 4).Select(static response => response.Events.Count));
    }

    private static List<string> KeysIn(MemoryDisk disk, string path)
    {
        List<string> keys = [];
        new OfflineKeys(ByteString.Empty, static (_, _) => { })
            .Read(disk, path, 0, pair => keys.Add(pair.Key.ToStringUtf8()));
        return keys;
    }

    private List<WatchResponse> Watch(TestMember member, long start)
    {
        using WatchStream stream = member.Member!.Watches.Open();
        var request = new WatchCreateRequest { Key = ByteString.CopyFromUtf8("k"), StartRevision = start };
        _cluster.Do(async () => await member.Member.Watches.CreateAsync(default, stream, request));
        _cluster.RunFor(TimeSpan.FromSeconds(5));
        List<WatchResponse> responses = [];
        while (stream.TryRead(out WatchMessage message))
        {
            byte[] bytes = new byte[message.Size];
            message.WriteTo(bytes);
            responses.Add(WatchResponse.Parser.ParseFrom(bytes));
        }

        return responses;
    }

    private void Restart()
    {
        First.Stop();
        _cluster.Start();
    }

    private void Put(string key) =>
        Assert.Equal(EtcdError.None, _cluster.Do(() => _cluster.Leader!.PutAsync(key, "v")));
}
