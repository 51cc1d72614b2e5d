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
            var put = new PutRequest { Key = ByteString.CopyFrom(1) };
            var request = new ReadOnlySequence<byte>(put.ToByteArray());
            var result = member.Member!.Kv.PutAsync(default, request, new RequestOrigin(new NamedCalls(), client));
            peak = Math.Max(peak, left < 2000 ? leader.Member!.Scheduler.Writes.Used : 0);
            Assert.Equal(EtcdError.None, (await result).Error);
        }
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

    private sealed class NamedCalls(byte[]? request = null) : ICallInspector
    {
        public ReadOnlyMemory<byte> RequestOf(object call) => request;

        public Flow FlowOf(object call) => new((string)call, "", "");

        public bool IsGone(object call) => false;

        public Task? WaitForReader(object call) => null;
    }
}
