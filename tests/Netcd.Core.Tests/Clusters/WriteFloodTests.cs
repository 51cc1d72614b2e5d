using Google.Protobuf;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.State.V2;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.Tests.Clusters;

public sealed class WriteFloodTests
{
    [Fact]
    public void Queued_write_allocates_less_than_it_is_charged_and_gets_its_own_result()
    {
        TestCluster cluster = new TestCluster(1, 1).Start();
        var member = cluster.Leader!.Member!;
        byte[] put = new PutRequest { Key = ByteString.CopyFromUtf8("/a/b/" + new string('k', 3000)) }.ToByteArray();
        var origin = new RequestOrigin(new NamedCalls(put), "client");
        const int Calls = 1024;

        cluster.Do(QueueAndApplyAsync);

        Assert.InRange(cluster.Do(QueueAndApplyAsync) / Calls, 0, Ticket.CallBytes / 2);

        async Task<long> QueueAndApplyAsync()
        {
            member.Scheduler.Writes.Enter(int.MaxValue);
            (long revision, long before) = (member.Store.CurrentRevision, GC.GetAllocatedBytesForCurrentThread());
            var calls = Enumerable.Range(0, Calls).Select(_ => member.Kv.PutAsync(default, new(put), origin)).ToArray();
            long allocated = GC.GetAllocatedBytesForCurrentThread() - before;
            member.Scheduler.Writes.Leave(int.MaxValue);
            foreach (var call in calls)
            {
                Assert.Equal(++revision, (await call).Revision);
            }

            return allocated;
        }
    }

    [Theory]
    [InlineData("embedded v2")]
    [InlineData("revocations")]
    [InlineData("embedded")]
    public void Flood_that_skips_the_queue_does_not_close_the_window_for_other_writes(string kind)
    {
        TestCluster cluster = new TestCluster(1, 1).Start();
        var member = cluster.Leader!.Member!;
        WriteWindow window = member.Scheduler.Writes;
        byte[] put = new PutRequest { Key = ByteString.CopyFromUtf8("k") }.ToByteArray();
        var v2 = new V2Request { Method = V2Request.Put, Path = V2Path.KeysPrefix + "/k", Value = "v" };

        EtcdError error = cluster.Do(async () =>
        {
            Task[] flood = [.. Enumerable.Range(0, (int)(window.Size / WriteWindow.EntryCost) + 1).Select(StartOne)];
            Assert.True(window.Used > window.Size);

            var modest = member.Kv.PutAsync(default, new(put), new RequestOrigin(new NamedCalls(put), "client"));

            Assert.Equal(0, window.Waiting);
            await Task.WhenAll(flood);
            return (await modest).Error;
        });

        Assert.Equal((EtcdError.None, 0), (error, window.Used));

        Task StartOne(int number) => kind switch
        {
            "embedded v2" => member.V2.ProposeAsync(v2).InStep(),
            "revocations" => member.Leases.RevokeAsync(new LeaseRevokeRequest { ID = number + 1 }).InStep(),
            _ => member.Kv.PutAsync(default, new(put), default(RequestOrigin)).InStep(),
        };
    }

    [Fact]
    public void Flood_of_v2_writes_stays_within_the_window_and_is_overtaken_by_another_client()
    {
        TestCluster cluster = new TestCluster(1, 1).Start();
        var member = cluster.Leader!.Member!;
        WriteWindow window = member.Scheduler.Writes;
        var put = new V2Request { Method = V2Request.Put, Path = "/1/k", Value = new string('v', 100_000) };

        V2Result[] results = cluster.Do(() =>
        {
            Task<V2Result>[] calls = [.. Enumerable.Repeat("greedy", 200).Append("modest").Select(Start)];
            Assert.InRange(window.Used, window.Size, window.Size + (2 * put.Value.Length));
            return Task.WhenAll(calls);
        });

        Assert.DoesNotContain(results, result => result.Failed);
        Assert.True(results[^1].Event!.EtcdIndex < results[100].Event!.EtcdIndex);

        Task<V2Result> Start(string client) =>
            member.V2.ProposeAsync(put, new RequestOrigin(new NamedCalls([]), client)).InStep();
    }

    [Fact]
    public void Queued_v2_write_times_out_and_is_never_applied()
    {
        TestCluster cluster = new TestCluster(1, 1).Start();
        var member = cluster.Leader!.Member!;
        var put = new V2Request { Method = V2Request.Put, Path = "/1/k", Value = "v", PrevExist = false };
        var origin = new RequestOrigin(new NamedCalls([]), "client");

        (V2Result first, V2Result second) = cluster.Do(async () =>
        {
            member.Scheduler.Writes.Enter(int.MaxValue);
            V2Result queued = await member.V2.ProposeAsync(put, origin);
            member.Scheduler.Writes.Leave(int.MaxValue);
            return (queued, await member.V2.ProposeAsync(put, origin));
        });

        Assert.Equal(EtcdError.Timeout.Message(), first.Error.Cause);
        Assert.False(second.Failed);
    }
}
