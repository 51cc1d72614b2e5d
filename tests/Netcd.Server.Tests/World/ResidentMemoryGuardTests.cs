using Netcd.Etcd.Heap;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.World;

/// <summary>The process in these tests has a memory limit of 1,000 bytes.</summary>
public sealed class ResidentMemoryGuardTests
{
    [Theory]
    [InlineData(350, 500, 750, true)]
    [InlineData(350, 490, 750, false)]
    [InlineData(180, 750, 750, false)]
    [InlineData(50, 900, 1000, false)]
    public void Heap_is_compacted_only_near_the_limit_and_if_other_memory_takes_its_room(
        long native, long heap, long heapLimit, bool expected)
    {
        bool isCompacted = false;
        var guard = new ResidentMemoryGuard(
            () => native + heap, () => isCompacted = true, new Clock(), new RecordingLog());

        guard.Check(heap, heapLimit, 900);

        Assert.Equal(expected, isCompacted);
    }

    [Fact]
    public void Compaction_that_frees_nothing_is_repeated_only_after_growth()
    {
        long resident = 0;
        List<long> compactedAt = [];
        var guard = new ResidentMemoryGuard(
            () => resident, () => compactedAt.Add(resident), new Clock(), new RecordingLog());

        foreach (long bytes in new long[] { 910, 910, 930, 970, 970, 500, 905 })
        {
            resident = bytes;
            guard.Check(bytes - 350, 750, 900);
        }

        Assert.Equal([910, 970, 905], compactedAt);
    }

    [Theory]
    [InlineData(399, 890, false)]
    [InlineData(400, 890, true)]
    [InlineData(0, 910, true)]
    public void Member_runs_for_a_while_after_a_compaction_unless_it_is_about_to_be_killed(
        long elapsed, long bytes, bool isRepeated)
    {
        (var clock, long resident) = (new Clock(), 910);
        var guard = new ResidentMemoryGuard(
            () => resident, () => (resident, clock.Now) = (800, clock.Now + 100), clock, new RecordingLog());
        guard.Check(resident - 350, 750, 900);

        (resident, clock.Now) = (bytes, clock.Now + elapsed);
        guard.Check(resident - 350, 750, 900);

        Assert.Equal(isRepeated ? 800 : bytes, resident);
    }

    [LinuxFact]
    public void Resident_memory_is_read_in_bytes() =>
        Assert.InRange(ResidentMemoryGuard.ReadResident(), 4L << 20, 4 * Environment.WorkingSet);

    private sealed class Clock : TimeProvider
    {
        public long Now { get; set; }

        public override long GetTimestamp() => Now;
    }
}
