using Google.Protobuf;
using Netcd.Core.Bootstrap;
using Netcd.Core.Replication.Peers;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.Tests.Releases;
using Netcd.Protocol.Auth;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Raft;

namespace Netcd.Core.Tests.Clusters;

/// <summary>
/// Members compare their fingerprints, and act only on a proven difference. Repairs are switched off here, so that a
/// refusal lasts; <see cref="DivergenceRepairTests"/> covers them.
/// </summary>
public sealed class AgreementTests
{
    private static readonly TimeSpan Rounds = TimeSpan.FromSeconds(10);

    [Fact]
    public void A_wrong_leader_refuses_keys_and_hands_over_and_every_member_names_the_revisions()
    {
        TestCluster cluster = Filled(3);
        TestMember wrong = cluster.Members.First(member => member != cluster.Leader);
        cluster.Network.Rewrite = message => message.To != wrong.Id ? message : Falsified(message);
        Put(cluster, "planted", "right");
        cluster.Do(() => cluster.Leader!.Member!.Transfer.MoveAsync(wrong.Id, default));

        cluster.RunFor(Rounds);

        Assert.NotSame(wrong, cluster.Leader);
        Assert.Equal([wrong], Refusing(cluster));
        Assert.All(cluster.Members, member =>
            Assert.True(member.Log.Has($"={wrong.Id:x} began=between revisions 2 and 3"), member.Log.ToString()));

        Put(cluster, "planted", "again");
        cluster.RunFor(Rounds);
        Assert.Empty(Refusing(cluster));
        Assert.All(cluster.Members, static member => Assert.False(member.Markers.Has(Marker.Divergent)));
    }

    [Fact]
    public void A_wrong_member_never_serves_and_no_snapshot_replaces_its_data_after_a_restart()
    {
        TestCluster cluster = Filled(3, static o => o with { SnapshotCount = 10, SnapshotCatchUpEntries = 2 });
        TestMember wrong = cluster.Members.First(member => member != cluster.Leader);
        Spoil(wrong, "wrong");
        cluster.Run(() => wrong.IsAnnounced);
        Assert.Equal([wrong], Refusing(cluster));

        cluster.RunFor(Rounds);
        wrong.Stop();
        for (int i = 0; i < 50; i++)
        {
            Put(cluster, $"later{i}", "v");
        }

        cluster.RunFor(Rounds);
        wrong.Start();
        cluster.RunFor(3 * Rounds);

        Assert.Equal([wrong], Refusing(cluster));
        Assert.Equal(("wrong", null), (wrong.Local("k"), wrong.Local("later49")));
    }

    [Fact]
    public void Without_a_majority_only_the_confirmed_member_continues_until_a_witness_decides()
    {
        TestCluster cluster = Filled(3);
        TestMember[] followers = [.. cluster.Members.Where(member => member != cluster.Leader)];
        (TestMember restarted, TestMember witness) = (followers[0], followers[1]);
        witness.Stop();
        Spoil(restarted, "wrong");
        cluster.RunFor(Rounds);
        Assert.Equal([restarted], Refusing(cluster));
        Assert.True(restarted.Log.Has("no majority agrees") && !restarted.Log.Has("divergent-member-ids"));

        witness.Start();
        cluster.RunFor(Rounds);
        Assert.Equal([restarted], Refusing(cluster));

        // A member that a majority has named casts no doubt on the others.
        witness.Stop();
        cluster.Restart(cluster.Running.Single(member => member != restarted));
        cluster.RunFor(Rounds);
        Assert.Equal([restarted], Refusing(cluster));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(3)]
    public void Members_that_all_start_with_different_keys_refuse_until_one_is_left(int size)
    {
        TestCluster cluster = Filled(size);
        cluster.Members.ToList().ForEach(member => Spoil(member, member.Options.Name));
        cluster.RunFor(Rounds);
        Assert.Equal(cluster.Members, Refusing(cluster));

        foreach (TestMember other in cluster.Members.Where(member => member != cluster.Leader).ToArray())
        {
            Assert.Equal(EtcdError.None, cluster.Do(
                async () => (await cluster.Leader!.Member!.Members.ProposeRemovalAsync(other.Id)).Error));
            other.Kill();
            cluster.RunFor(Rounds);
        }

        Assert.Equal(MemberStatus.Serving, Assert.Single(cluster.Running).Member!.State.Status);
    }

    [Fact]
    public void With_the_flag_a_member_only_reports_even_after_an_earlier_verdict()
    {
        TestCluster cluster = Filled(3);
        TestMember wrong = cluster.Members[0];
        Spoil(wrong, "wrong");
        cluster.RunFor(Rounds);
        wrong.Options = wrong.Options with { OnlyReportsDivergence = true };
        cluster.Restart(wrong);
        cluster.Do(() => cluster.Leader!.Member!.Transfer.MoveAsync(wrong.Id, default));
        cluster.RunFor(Rounds);

        Assert.Same(wrong, cluster.Leader);
        Assert.Empty(Refusing(cluster));
        Assert.Null(wrong.Member!.Fitness.Divergence);
        Assert.Equal(wrong.Id, Assert.Single(wrong.Member.Agreement.Differences).Member);
    }

    [Fact]
    public void Members_without_fingerprints_outvote_a_member_by_their_hashes()
    {
        TestCluster cluster = Filled(3, static o => o with { ScrubInterval = TimeSpan.FromSeconds(2) });
        cluster.Network.WithoutFingerprints.UnionWith(cluster.Members.Skip(1).Select(static member => member.Url));
        Spoil(cluster.Members[0], "wrong");
        cluster.RunFor(2 * Rounds);

        Assert.True(cluster.Members[0].Log.Has($"divergent-member-ids={cluster.Members[0].Id:x}"));
        Assert.Equal([cluster.Members[0]], Refusing(cluster));
    }

    [Fact]
    public void A_third_member_without_a_fingerprint_decides_a_dispute_by_its_hash()
    {
        TestCluster cluster = Filled(3);
        (TestMember wrong, TestMember right) = (cluster.Members[0], cluster.Members[1]);
        cluster.Network.WithoutFingerprints.Add(cluster.Members[2].Url);
        wrong.Stop();
        cluster.Restart(right);
        wrong.RewriteValue("k", "wrong");
        wrong.Start();
        cluster.RunFor(Rounds);

        Assert.Equal([wrong], Refusing(cluster));
        Assert.True(right.Log.Has($"divergent-member-ids={wrong.Id:x}"), "the hashes did not decide the dispute");
    }

    [Theory]
    [InlineData(2, false)]
    [InlineData(3, true)]
    public void A_different_role_is_named_and_stops_a_member_only_against_a_majority(int size, bool stops)
    {
        TestCluster cluster = Filled(size);
        TestMember wrong = cluster.Members.First(member => member != cluster.Leader);
        cluster.Network.Rewrite = message => message.To != wrong.Id ? message : Falsified(message);
        var grant = new Permission { Key = ByteString.CopyFromUtf8("right") };
        Change(InternalRequestKind.AuthRoleAdd, new AuthRoleAddRequest { Name = "same" });
        Change(InternalRequestKind.AuthRoleAdd, new AuthRoleAddRequest { Name = "app" });
        Change(
            InternalRequestKind.AuthRoleGrantPermission,
            new AuthRoleGrantPermissionRequest { Name = "app", Perm = grant });
        cluster.RunFor(Rounds);
        cluster.Members.ToList().ForEach(member => cluster.Restart(member));
        cluster.RunFor(Rounds);

        Assert.Equal(stops ? [wrong] : [], Refusing(cluster));
        Assert.All(cluster.Members, static member => Assert.True(member.Log.Has("differing=role app")));
        Assert.False(wrong.Log.Has("role same"));

        Change(InternalRequestKind.AuthRoleDelete, new AuthRoleDeleteRequest { Role = "app" });
        cluster.RunFor(Rounds);
        Assert.Empty(Refusing(cluster));

        void Change(InternalRequestKind kind, IMessage request) => Assert.Equal(
            EtcdError.None,
            cluster.Do(async () => await cluster.Leader!.Member!.Auth.ChangeAsync(default, kind, request, default))
                .Error);
    }

    [Fact]
    public void A_member_that_dropped_the_record_of_a_bumped_revision_still_agrees()
    {
        TestCluster cluster = Filled(3);
        cluster.Restore(bump: 1000);
        cluster.Settle();
        TestMember member = cluster.Members[0];
        member.Member!.Store.RemoveEmptyRecord();
        Put(cluster, "x", "y");
        cluster.RunFor(Rounds);
        member.Stop();
        member.Disk.Delete("/data/member/key-index");
        member.Start();
        cluster.RunFor(Rounds);

        Assert.True(member.Member.Agreement is { IsConfirmed: true, Differences: [] });
    }

    [Fact]
    public void Only_a_member_of_the_same_cluster_gets_an_answer()
    {
        TestCluster cluster = Filled(2);
        (TestMember from, TestMember to) = (cluster.Members[0], cluster.Members[1]);
        IPeerHandler peer = cluster.Network.Find(from.Url, to.Url)!.Handler!;
        var question = new FingerprintQuestion(peer.ClusterId, peer.BootstrapId, from.Id, to.Id, ulong.MaxValue);

        Assert.Equal(2, peer.FingerprintFor(question).Point?.Revision);
        Assert.All(
            [question with { ClusterId = 1 }, question with { BootstrapId = 1 }, question with { From = 1 },
                question with { To = 1 }],
            other => Assert.Null(peer.FingerprintFor(other).Point));
    }

    [Fact]
    public void A_scrub_rebuilds_a_key_index_that_does_not_match_the_records()
    {
        TestCluster cluster = Filled(1, static o => o with { ScrubInterval = TimeSpan.FromSeconds(2) });
        TestMember member = cluster.Members[0];
        long right = member.Member!.Store.AppliedFingerprint;
        member.Member.Store.WriteState.Index.Set("k"u8, new(2, 1), 2, 1, 0, 12345);
        Put(cluster, "other", "v");
        Assert.NotEqual(right, member.Member.Store.FingerprintAt(2));

        cluster.Schedule.Run(() => member.Member.Faulted.IsCompleted, Rounds);
        member.Stop();
        member.Start();
        cluster.RunFor(Rounds);

        Assert.True(member.Log.Has("the stored keys differ from what this member wrote"));
        Assert.Equal(right, member.Member.Store.FingerprintAt(2));
    }

    private static TestCluster Filled(int size, Func<MemberOptions, MemberOptions>? configure = null)
    {
        TestCluster cluster =
            new TestCluster(61, size, o => (configure?.Invoke(o) ?? o) with { RepairsDatabase = false }).Start();
        Put(cluster, "k", "right");
        cluster.RunFor(Rounds);
        Assert.All(cluster.Members, static member => Assert.True(member.Member!.Agreement.IsConfirmed));
        return cluster;
    }

    private static void Put(TestCluster cluster, string key, string value)
    {
        cluster.Run(() => cluster.Leader is not null);
        Assert.Equal(EtcdError.None, cluster.Do(() => cluster.Leader!.PutAsync(key, value)));
    }

    private static void Spoil(TestMember member, string value)
    {
        member.Stop();
        member.RewriteValue("k", value);
        member.Start();
    }

    private static Message Falsified(Message message)
    {
        byte[] bytes = RaftCodec.Encode(message);
        if (bytes.AsSpan().IndexOf("right"u8) is >= 0 and var at)
        {
            "wrong"u8.CopyTo(bytes.AsSpan(at));
        }

        Assert.True(RaftCodec.TryDecodeMessage(bytes, out Message changed));
        return changed;
    }

    private static TestMember[] Refusing(TestCluster cluster) =>
        [.. cluster.Running.Where(static member => member.Member!.State.Status == MemberStatus.Divergent)];
}
