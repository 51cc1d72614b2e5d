using System.Buffers;
using Google.Protobuf;
using Netcd.Core.Scheduling;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.Tests.Clusters;

public sealed class WriteFloodTests
{
    [Theory]
    [InlineData("nobody", 1, false)]
    [InlineData("leader", 1, true)]
    [InlineData("follower", 1, true)]
    [InlineData("follower", 500, false)]
    public void Flood_gets_a_smaller_window_only_while_others_write_little(string other, int writers, bool isSmaller)
    {
        TestCluster cluster = new TestCluster(1, 3).Start();
        TestMember leader = cluster.Leader!;
        TestMember home = other == "leader" ? leader : cluster.Members.First(member => member != leader);
        cluster.Do(() => leader.PutAsync("k", "v"));
        (int left, long peak) = (10_000, 0);

        cluster.Do(async () =>
        {
            await Task.WhenAll([
                .. Enumerable.Range(0, 3000).Select(_ => FloodAsync()),
                .. Enumerable.Range(0, other == "nobody" ? 0 : writers).Select(_ => WriteLittleAsync())]);
            return true;
        });

        Assert.True(isSmaller == peak < 2_000_000, $"{peak} of the window was used");

        async Task FloodAsync()
        {
            while (left-- > 0)
            {
                await PutAsync(leader, "greedy");
            }
        }

        async Task WriteLittleAsync()
        {
            while (left > 0)
            {
                await PutAsync(home, "modest");
            }
        }

        async Task PutAsync(TestMember member, string client)
        {
            Task write = WriteAsync(member, client, 0);
            peak = Math.Max(peak, left < 2000 ? leader.Member!.Scheduler.Writes.Used : 0);
            await write;
        }
    }

    [Theory]
    [InlineData(1, true)]
    [InlineData(40_000, false)]
    public void Writes_of_other_members_count_with_their_size(int bytes, bool isSmaller)
    {
        TestCluster cluster = new TestCluster(1, 3).Start();
        TestMember leader = cluster.Leader!;
        WriteWindow window = leader.Member!.Scheduler.Writes;

        Assert.Equal(isSmaller, cluster.Do(async () =>
        {
            window.Enter(int.MaxValue);
            Task[] flood = [.. new int[4].Select(_ => WriteAsync(leader, "client", 40_000))];
            await WriteAsync(cluster.Members.First(member => member != leader), "client", bytes);
            await leader.PutAsync("applied", "too");
            window.Leave(int.MaxValue);
            await Task.WhenAll(flood);
            return window.IsSmall;
        }));
    }

    [Fact]
    public void Small_write_is_proposed_immediately_during_a_flood_of_large_ones()
    {
        TestCluster cluster = new TestCluster(1, 1).Start();
        TestMember leader = cluster.Leader!;
        WriteWindow window = leader.Member!.Scheduler.Writes;

        Assert.Equal(WriteWindow.EntryCost, cluster.Do(async () =>
        {
            Task[] flood = [.. new int[20].Select(_ => WriteAsync(leader, "greedy", 700_000))];
            await WriteAsync(leader, "modest", 1);
            while (window.Used < 700_000)
            {
                await Task.Yield();
            }

            long before = window.Used;
            Task small = WriteAsync(leader, "modest", 1);
            long proposed = window.Used - before;
            await Task.WhenAll([small, .. flood]);
            return proposed;
        }));
    }

    [Fact]
    public void Queued_write_allocates_almost_nothing_and_gets_its_own_result()
    {
        TestCluster cluster = new TestCluster(1, 1).Start();
        var member = cluster.Leader!.Member!;
        byte[] put = new PutRequest { Key = ByteString.CopyFromUtf8("/a/b/" + new string('k', 300)) }.ToByteArray();
        var origin = new RequestOrigin(new NamedCalls(put), "client");
        const int Calls = 1024;

        cluster.Do(QueueAndApplyAsync);

        Assert.InRange(cluster.Do(QueueAndApplyAsync) / Calls, 0, 128);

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

    private static async Task WriteAsync(TestMember member, string client, int bytes)
    {
        var put = new PutRequest { Key = ByteString.CopyFrom(1), Value = ByteString.CopyFrom(new byte[bytes]) };
        var request = new ReadOnlySequence<byte>(put.ToByteArray());
        var result = await member.Member!.Kv.PutAsync(default, request, new RequestOrigin(new NamedCalls(), client));
        Assert.Equal(EtcdError.None, result.Error);
    }

    private sealed class NamedCalls(byte[]? request = null) : ICallInspector
    {
        public ReadOnlyMemory<byte> RequestOf(object call) => request;

        public Flow FlowOf(object call) => new((string)call, "", "");

        public bool IsGone(object call) => false;

        public Task? WaitForReader(object call) => null;
    }
}
