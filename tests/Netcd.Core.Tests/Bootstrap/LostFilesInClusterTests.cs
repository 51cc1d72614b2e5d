using Netcd.Core.Bootstrap;
using Netcd.Core.Membership;
using Netcd.Core.Tests.Clusters;
using Netcd.Protocol.Errors;
using Netcd.TestSupport;

namespace Netcd.Core.Tests.Bootstrap;

/// <summary>
/// One of three members whose files were lost, emptied or copied at different times: it refuses to start and leaves every byte, or it catches up
/// before it shows anything.
/// </summary>
public sealed class LostFilesInClusterTests
{
    private readonly TestCluster _cluster = new(31, 3, Configure);
    private readonly List<string> _keys = [];

    private TestMember Victim => _cluster.Members[1];

    [ExtendedFact]
    public void Every_combination_is_refused_or_catches_up()
    {
        _cluster.Start();
        Put(60);
        Victim.Stop();
        DirectoryImage before = DirectoryImage.Of(Victim.Disk, "/data");
        Victim.Start();
        _cluster.Run(() => Victim.IsAnnounced);
        Put(90);
        _cluster.Agree();
        Victim.Stop();
        DirectoryImage now = DirectoryImage.Of(Victim.Disk, "/data");
        Put(5);
        int refused = 0;
        var wrong = new List<string>();
        foreach (FileLoss loss in FileLoss.All)
        {
            Victim.Disk = loss.ApplyTo(now, before).ToDisk();
            DirectoryImage left = DirectoryImage.Of(Victim.Disk, "/data");
            Victim.Start();
            _cluster.Schedule.Run(() => Victim.StartError is not null || Victim.IsAnnounced || Victim.Member?.Faulted.IsCompleted == true, TimeSpan.FromSeconds(60));
            if (Victim.StartError is BootstrapException or IOException)
            {
                refused++;
                string difference = left.DifferenceTo(DirectoryImage.Of(Victim.Disk, "/data"));
                wrong.AddRange(difference.Length > 0 ? [$"{loss}: refused ({Victim.StartError.Message}), but changed {difference}"] : []);
                continue;
            }

            if (!Victim.IsAnnounced)
            {
                wrong.Add($"{loss}: it neither serves nor refuses ({Victim.StartError})");
                continue;
            }

            wrong.AddRange(_keys.Where(key => _cluster.Do(() => Victim.GetAsync(key)) != key).Take(1).Select(key => $"{loss}: {key} is missing"));
            Victim.Stop();
        }

        Assert.True(wrong.Count == 0, string.Join('\n', wrong));
        Assert.InRange(refused, 1, FileLoss.All.Count() - 1);
    }

    /// <summary>Logs copied first, databases last: the cluster would use up the indexes between them a second time.</summary>
    [Fact]
    public void Members_whose_logs_were_copied_before_their_databases_refuse_to_start()
    {
        (DirectoryImage[] before, DirectoryImage[] now) = WriteAndCopy();
        for (int i = 0; i < 3; i++)
        {
            _cluster.Members[i].Disk = new FileLoss("older", "there", "older").ApplyTo(now[i], before[i]).ToDisk();
            _cluster.Members[i].Start();
        }

        _cluster.Schedule.Run(() => _cluster.Members.All(static m => m.StartError is not null), TimeSpan.FromSeconds(60));
        Assert.All(_cluster.Members, static m => Assert.Contains("entries were lost", Assert.IsType<BootstrapException>(m.StartError).Message, StringComparison.Ordinal));
    }

    /// <summary>The older WAL is long enough, but only with entries that a later leader has replaced.</summary>
    [Fact]
    public void Older_wal_with_replaced_entries_is_refused_before_all_members_have_met()
    {
        var cluster = new TestCluster(31, 5);
        TestMember[] present = [.. cluster.Members.Skip(1)];
        Array.ForEach(present, static m => m.Start());
        cluster.Run(() => present.All(static m => m.IsAnnounced));
        TestMember victim = cluster.Leader!;
        cluster.Network.Isolate(victim.Url, present.Select(static m => m.Url));
        cluster.Do(() => Task.WhenAll(Enumerable.Range(0, 30).Select(_ => victim.PutAsync("lost", "v"))));
        victim.Stop();
        DirectoryImage before = DirectoryImage.Of(victim.Disk, "/data");
        cluster.Network.HealAll();
        victim.Start();
        cluster.Run(() => victim.IsAnnounced);
        Assert.Equal(EtcdVersion.MinCluster, victim.Member!.Membership.View.ClusterVersion);
        victim.Stop();

        DirectoryImage now = DirectoryImage.Of(victim.Disk, "/data");
        victim.Disk = new FileLoss("older", "there", "there").ApplyTo(now, before).ToDisk();
        victim.Start();

        cluster.Schedule.TryRun(() => victim.StartError is not null, TimeSpan.FromSeconds(10));
        Assert.Contains("has term", Assert.IsType<BootstrapException>(victim.StartError).Message);
    }

    /// <summary>Each copy is sound, but two are of an earlier time: what they lack cannot be known, what they have must stay, and the third must not show anything else.</summary>
    [Fact]
    public void Members_copied_one_after_the_other_keep_what_all_had_and_agree()
    {
        (DirectoryImage[] before, DirectoryImage[] now) = WriteAndCopy();
        for (int i = 0; i < 3; i++)
        {
            _cluster.Members[i].Disk = (i == 2 ? now : before)[i].ToDisk();
            _cluster.Members[i].Start();
        }

        // If the two older members win the election in a term that the third has seen, it never becomes ready.
        _cluster.Schedule.TryRun(() => _cluster.Members.All(static m => m.IsAnnounced || m.Member?.Faulted.IsCompleted == true), TimeSpan.FromSeconds(60));
        TestMember[] whole = [.. _cluster.Members.Where(static m => m.IsAnnounced && !m.Member!.Faulted.IsCompleted)];
        Assert.True(whole.Length >= 2);
        Assert.All(whole, member => Assert.All(_keys.Take(60), key => Assert.Equal(key, member.Local(key))));
        Assert.Single(whole.Select(static m => m.Member!.Store.HashKv(0).Hash).Distinct());
    }

    private (DirectoryImage[] Before, DirectoryImage[] Now) WriteAndCopy()
    {
        _cluster.Start();
        Put(60);
        DirectoryImage[] before = StopAndCopy();
        foreach (TestMember member in _cluster.Members)
        {
            member.Start();
        }

        _cluster.Run(() => _cluster.Members.All(static m => m.IsAnnounced));
        Put(40);
        return (before, StopAndCopy());
    }

    private DirectoryImage[] StopAndCopy()
    {
        _cluster.Agree();
        foreach (TestMember member in _cluster.Members)
        {
            member.Stop();
        }

        return [.. _cluster.Members.Select(static m => DirectoryImage.Of(m.Disk, "/data"))];
    }

    private void Put(int count)
    {
        for (int i = 0; i < count; i++)
        {
            string key = $"k{_keys.Count}";
            _cluster.Run(() => _cluster.Leader is not null);
            Assert.Equal(EtcdError.None, _cluster.Do(() => _cluster.Leader!.PutAsync(key, key)));
            _keys.Add(key);
            _cluster.RunFor(TimeSpan.FromMilliseconds(50));
        }
    }

    private static MemberOptions Configure(MemberOptions options) => options with
    {
        SnapshotCount = 25,
        SnapshotCatchUpEntries = 5,
        WalSegmentBytes = 4000,
        MaxWals = 1,
        MaxSnapshots = 2,
        PurgeInterval = TimeSpan.FromSeconds(1),
    };
}
