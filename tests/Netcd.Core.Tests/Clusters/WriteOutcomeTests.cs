using System.Buffers;
using Google.Protobuf;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.Tests.Clusters;

/// <summary>The response to a write comes in time and says what happened. All times are simulated.</summary>
public sealed class WriteOutcomeTests
{
    [Theory]
    [InlineData(20, 1_000_000)]
    [InlineData(5000, 1)]
    public void Queued_writes_end_within_the_request_timeout_without_a_quorum(int count, int bytes)
    {
        (TestCluster cluster, TestMember member) = StartAndIsolate();
        long sent = cluster.Schedule.Now;

        EtcdError[] errors = cluster.Do(() =>
            Task.WhenAll(Enumerable.Range(0, count).Select(i => PutAsync(member, $"k{i}", bytes, new Call()))));

        Assert.InRange(TimeSpan.FromTicks(cluster.Schedule.Now - sent).TotalSeconds, 6, 7.3);
        Assert.All(errors, static error => Assert.Equal(EtcdError.Timeout, error));
        Assert.Equal((0, 0), (member.Member!.Scheduler.Writes.Waiting, member.Member.Scheduler.Writes.Used));
    }

    [Fact]
    public void Time_in_the_queue_counts_toward_the_timeout_of_the_proposal()
    {
        (TestCluster cluster, TestMember member) = StartAndIsolate();
        WriteWindow window = member.Member!.Scheduler.Writes;
        long sent = cluster.Schedule.Now;
        window.Enter(int.MaxValue);
        cluster.Schedule.Add(TimeSpan.FromSeconds(5), () => window.Leave(int.MaxValue));

        Assert.Equal(EtcdError.Timeout, cluster.Do(() => PutAsync(member, "k", 1, new Call())));

        Assert.InRange(TimeSpan.FromTicks(cluster.Schedule.Now - sent).TotalSeconds, 7, 7.3);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Wait_for_memory_without_a_leader_counts_toward_the_timeout(bool hasAlarm)
    {
        (TestCluster cluster, TestMember member) = StartAndIsolate(hasAlarm);
        cluster.RunFor(TimeSpan.FromSeconds(10));

        Assert.InRange(SecondsUntilTimeout(cluster, member, waitedSeconds: 5), 2, 2.3);
    }

    [Theory]
    [InlineData(5, 6, 6.3)]
    [InlineData(60, 1, 5)]
    public void Only_the_wait_before_an_election_counts_toward_the_timeout(int waitedSeconds, double least, double most)
    {
        (TestCluster cluster, TestMember member) = StartAndIsolate();
        cluster.Network.HealAll();
        cluster.RunFor(TimeSpan.FromSeconds(10));
        member.Member!.Scheduler.Writes.Enter(int.MaxValue);

        Assert.InRange(SecondsUntilTimeout(cluster, member, waitedSeconds), least, most);
    }

    [Fact]
    public void Upload_that_waits_for_memory_times_out_without_a_quorum()
    {
        (TestCluster cluster, TestMember member) = StartAndIsolate();
        ResourcePool uploads = member.Member!.Scheduler.Uploads;
        var flow = new Flow("client", "", "");
        using var held = cluster.Do(() => uploads.ReserveAsync(default, flow, uploads.Capacity).InStep());

        using var waiting = cluster.Do(() => uploads.ReserveAsync(default, flow, 1).InStep());

        Assert.Equal(EtcdError.Timeout, waiting.Error);
    }

    [Fact]
    public void Write_that_waits_for_a_leader_is_dropped_when_its_client_leaves()
    {
        (TestCluster cluster, TestMember member) = StartAndIsolate();
        var call = new Call();
        Task<EtcdError> put = cluster.Do(() => Task.FromResult(PutAsync(member, "k", 1, call)));

        call.HasLeft = true;
        cluster.RunFor(TimeSpan.FromSeconds(1));
        cluster.Network.HealAll();

        Assert.Equal(EtcdError.RequestCanceled, cluster.Do(() => put));
        cluster.Agree();
        Assert.Null(cluster.Do(() => member.GetAsync("k")));
    }

    [Fact]
    public void Deletion_that_waits_during_an_alarm_is_dropped_when_its_client_leaves()
    {
        (TestCluster cluster, TestMember member) = StartAndIsolate(hasAlarm: true);
        var call = new Call();
        byte[] request = new DeleteRangeRequest { Key = ByteString.CopyFromUtf8("k") }.ToByteArray();
        var deletion = cluster.Do(() => Task.FromResult(
            member.Member!.Kv.DeleteRangeAsync(default, new(request), new RequestOrigin(call, call)).InStep()));

        call.HasLeft = true;
        cluster.Network.HealAll();

        Assert.Equal(EtcdError.RequestCanceled, cluster.Do(() => deletion).Error);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public void Write_is_stored_exactly_if_it_succeeds_while_the_database_fills_up(int members)
    {
        TestCluster cluster = new TestCluster(1, members, static o => o with { QuotaBackendBytes = 300_000 }).Start();
        TestMember member = cluster.Leader!;
        member.SlowLoop = ("apply", TimeSpan.FromMilliseconds(150));
        var results = new Dictionary<string, EtcdError>();

        cluster.Do(() => Task.WhenAll(Enumerable.Range(0, 5).Select(async writer =>
        {
            await Task.Delay(TimeSpan.FromMilliseconds(40 * writer), cluster.Clock);
            for (int i = 0; !results.ContainsValue(EtcdError.NoSpace); i++)
            {
                results[$"{writer}-{i}"] = await PutAsync(member, $"{writer}-{i}", 20_000, new Call());
            }

            return true;
        })));

        Assert.All(results, put => Assert.Equal(put.Value == EtcdError.None, member.Local(put.Key) is not null));
        cluster.Run(() => member.Member!.Alarms.IsActive(AlarmType.Nospace));
    }

    [Fact]
    public void Write_that_a_full_database_refuses_is_not_copied()
    {
        TestCluster cluster = StartWithFullDatabase();
        TestMember member = cluster.Leader!;
        byte[] put = new PutRequest { Key = ByteString.CopyFrom(1), Value = ByteString.CopyFrom(new byte[1_000_000]) }
            .ToByteArray();
        var origin = new RequestOrigin(new NamedCalls(put), "client");
        long before = GC.GetAllocatedBytesForCurrentThread();

        var result = cluster.Do(() => member.Member!.Kv.PutAsync(default, new(put), origin).InStep());

        Assert.Equal(EtcdError.NoSpace, result.Error);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, put.Length / 2);
    }

    // While an alarm is active, a write first waits for a linearizable read.
    private static TestCluster StartWithFullDatabase()
    {
        TestCluster cluster = new TestCluster(1, 3, static o => o with { QuotaBackendBytes = 300_000 }).Start();
        Assert.Equal(EtcdError.NoSpace, cluster.Do(() => PutAsync(cluster.Leader!, "k", 500_000, new Call())));
        cluster.Run(() => cluster.Members.All(static each => each.Member!.Alarms.IsActive(AlarmType.Nospace)));
        return cluster;
    }

    private static (TestCluster Cluster, TestMember Member) StartAndIsolate(bool hasAlarm = false)
    {
        TestCluster cluster = hasAlarm ? StartWithFullDatabase() : new TestCluster(1, 3).Start();
        TestMember member = cluster.Members.First(other => other != cluster.Leader);
        cluster.Network.Isolate(member.Url, cluster.Members.Select(static other => other.Url));
        cluster.RunFor(TimeSpan.FromSeconds(3));
        return (cluster, member);
    }

    private static double SecondsUntilTimeout(TestCluster cluster, TestMember member, int waitedSeconds)
    {
        long sent = cluster.Schedule.Now;
        var call = new Call { Waited = TimeSpan.FromSeconds(waitedSeconds) };
        Assert.Equal(EtcdError.Timeout, cluster.Do(() => PutAsync(member, "k", 100_000, call)));
        return TimeSpan.FromTicks(cluster.Schedule.Now - sent).TotalSeconds;
    }

    private static async Task<EtcdError> PutAsync(TestMember member, string key, int bytes, Call call)
    {
        var put = new PutRequest { Key = ByteString.CopyFromUtf8(key), Value = ByteString.CopyFrom(new byte[bytes]) };
        var request = new ReadOnlySequence<byte>(put.ToByteArray());
        return (await member.Member!.Kv.PutAsync(default, request, new RequestOrigin(call, call))).Error;
    }

    private sealed class Call : ICallInspector
    {
        public bool HasLeft { get; set; }

        public TimeSpan Waited { get; init; }

        public TimeSpan WaitOf(object call) => Waited;

        public Flow FlowOf(object call) => new("client", "", "");

        public bool IsGone(object call) => HasLeft;

        public Task? WaitForReader(object call) => null;
    }
}
