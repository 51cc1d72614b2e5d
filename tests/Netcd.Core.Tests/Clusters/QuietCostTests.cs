using Google.Protobuf;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Watch;
using Netcd.Core.Tests.Watch;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.Tests.Clusters;

/// <summary>
/// Costs that do not depend on the machine's load. A simulated member runs on the test's thread, so that thread's
/// allocations include all of the member's, and those of the simulated clock. The simulated disk copies what is
/// written to it, so its allocations are counted separately and subtracted.
/// </summary>
public sealed class QuietCostTests
{
    private const int Calls = 200;

    private static readonly ByteString Key = ByteString.CopyFromUtf8("k");
    private static readonly byte[] Get = new RangeRequest { Key = Key }.ToByteArray();
    private static readonly byte[] Put =
        new PutRequest { Key = Key, Value = ByteString.CopyFrom(new byte[256]) }.ToByteArray();

    private readonly TestCluster _cluster = new(1, 1);
    private readonly MeteredDisk _disk;

    public QuietCostTests()
    {
        TestMember member = _cluster.Members[0];
        member.Meter = _disk = new MeteredDisk(member.Disk);
        _cluster.Start();
    }

    private Host.EtcdMember Member => _cluster.Members[0].Member!;

    [Fact]
    public void Put_allocates_a_bounded_number_of_bytes() => Assert.InRange(BytesPerCall(PutAsync), 0, 4200);

    [Fact]
    public void Get_allocates_a_bounded_number_of_bytes()
    {
        Repeat(PutAsync, 1);

        Assert.InRange(
            BytesPerCall(async () => (await Member.Kv.RangeAsync(default, new(Get))).Body!.Dispose()), 0, 128);
    }

    [Fact]
    public void Watch_event_allocates_a_bounded_number_of_bytes()
    {
        const int Watchers = 100;
        long withoutWatchers = BytesPerCall(PutAsync);
        using WatchStream stream = Member.Watches.Open();
        for (int i = 0; i < Watchers; i++)
        {
            stream.Create(WatchFixture.Request("k"), EtcdError.None);
        }

        int events = 0;
        long withWatchers = BytesPerCall(async () =>
        {
            await PutAsync();
            while (stream.TryRead(out WatchMessage message))
            {
                events += message.EventCount;
            }
        });

        Assert.Equal(2 * Calls * Watchers, events);
        Assert.InRange(withWatchers, 0, withoutWatchers + (Watchers * 16));
    }

    [Fact]
    public void A_small_write_reaches_the_database_file_within_the_batch_interval()
    {
        _cluster.RunFor(TimeSpan.FromSeconds(10));

        Repeat(PutAsync, 1);
        _cluster.RunFor(TimeSpan.FromMilliseconds(110));

        Assert.Equal(Member.AppliedIndex.Value, Member.Backend.DurableIndex);
    }

    [Fact]
    public void Snapshot_and_a_crash_keep_writes_that_are_not_committed_yet()
    {
        TestMember member = _cluster.Members[0];
        Repeat(PutAsync, 1);
        using (BackendImage image = _cluster.Do(async () => await Member.Backend.OpenImageAsync()))
        {
            Assert.Equal(Member.AppliedIndex.Value, image.ConsistentIndex);
        }

        _cluster.Do(() => member.PutAsync("k", "last"));
        member.Crash();
        _cluster.Start();

        Assert.Equal("last", member.Local("k"));
    }

    private async Task PutAsync() => Assert.True((await Member.Kv.PutAsync(Put)).Error == EtcdError.None);

    private void Repeat(Func<Task> call, int count) => _cluster.Do(async () =>
    {
        for (int i = 0; i < count; i++)
        {
            await call();
        }

        return true;
    });

    private long BytesPerCall(Func<Task> call)
    {
        Repeat(call, Calls);
        long before = GC.GetAllocatedBytesForCurrentThread() - _disk.AllocatedBytes;
        Repeat(call, Calls);
        return (GC.GetAllocatedBytesForCurrentThread() - _disk.AllocatedBytes - before) / Calls;
    }
}
