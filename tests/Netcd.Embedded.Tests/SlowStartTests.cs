using Netcd.Client;
using Netcd.Testing;

namespace Netcd.Embedded.Tests;

public sealed class SlowStartTests
{
    [Fact]
    public async Task Root_password_is_set_however_long_the_start_takes()
    {
        var clock = new RacingClock();
        await using InMemoryEtcd etcd = await InMemoryEtcd.StartAsync(3, clock, new() { RootPassword = "secret" });
        clock.Step = 0;

        await using EtcdClient root = etcd.CreateClient(new() { RequestTimeout = null });
        Assert.True((await root.Auth.StatusAsync()).Enabled);
    }

    /// <summary>A minute passes between any two readings.</summary>
    private sealed class RacingClock : TimeProvider
    {
        private long _now;

        public long Step { get; set; } = 60 * System.TimestampFrequency;

        public override long GetTimestamp() => Interlocked.Add(ref _now, Step);
    }
}
