using Google.Protobuf;
using Netcd.Core.Scheduling;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.Tests.Clusters;

public sealed class WriteFloodTests
{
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

    private sealed class NamedCalls(byte[] request) : ICallInspector
    {
        public ReadOnlyMemory<byte> RequestOf(object call) => request;

        public Flow FlowOf(object call) => new((string)call, "", "");

        public bool IsGone(object call) => false;

        public Task? WaitForReader(object call) => null;
    }
}
