using Netcd.Core.Scheduling;
using Netcd.Server.Uploads;
using Netcd.Telemetry.Metrics;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Uploads;

public sealed class UploadReservationTests
{
    [Theory]
    [InlineData(0, true, true)]
    [InlineData(10, true, true)]
    [InlineData(10, false, false)]
    [InlineData(20_000, true, false)]
    public async Task An_upload_is_ended_only_if_it_barely_moves_while_others_wait(
        int bytes, bool othersWait, bool isEnded)
    {
        var world = new StepWorld { AvailableMemory = 64 << 20 };
        ResourcePool pool = new RequestScheduler(world, isFair: true, 1, new MetricRegistry(), e => throw e).Bodies;
        var flow = new Flow("client", "1", "");
        (long buffered, bool ended) = (0, false);
        var memory = await pool.ReserveAsync(default, flow, pool.SharedCapacity);
        Task waiting = othersWait ? pool.ReserveAsync(default, flow, 1).AsTask() : Task.CompletedTask;

        using (new UploadReservation(memory, () => buffered, () => ended = true))
        {
            buffered += bytes;
            world.ManualClock.Advance(TimeSpan.FromSeconds(30));
        }

        await Soon.Async(waiting);
        Assert.Equal(isEnded, ended);
    }
}
