using Netcd.Primitives.Native;
using Netcd.Server.Metrics;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Pages;

/// <summary>Checks the metrics that must not depend on the data volume.</summary>
public sealed class HungVolumeTests
{
    [Fact]
    public async Task Free_space_keeps_its_last_value_and_one_thread_while_the_volume_hangs()
    {
        var volume = new TaskCompletionSource<long>();
        int calls = 0;
        var gauge = new FreeSpaceGauge(() => Interlocked.Increment(ref calls) == 1 ? 7 : volume.Task.Result, default);
        await Soon.TrueAsync(() => gauge.Read() == 7 && Volatile.Read(ref calls) == 2);

        long?[] whileHung = [gauge.Read(), gauge.Read(), Volatile.Read(ref calls)];
        volume.SetResult(5);

        Assert.Equal([7, 7, 2], whileHung);
        await Soon.TrueAsync(() => gauge.Read() == 5);
    }

    [LinuxFact]
    public void Entries_are_counted_whatever_they_point_to()
    {
        using var folder = new TempFolder();
        File.WriteAllText(folder["file"], "");
        File.CreateSymbolicLink(folder["link"], folder["missing"]);

        Assert.Equal((2, 0), (DirectoryEntries.Count(folder.Path), DirectoryEntries.Count(folder["missing"])));
    }
}
