using Netcd.Etcd.Tests.Support;

namespace Netcd.Etcd.Tests;

public sealed class OwnDurationTests
{
    [Theory]
    [InlineData("backup-keep: 30", "backup-keep needs a unit")]
    [InlineData("backup-interval: 5000000000", "backup-interval needs a unit")]
    [InlineData("backup-full-interval: 1.5", "backup-full-interval needs a unit")]
    [InlineData("backup-keep: \"30\"", "add a unit")]
    [InlineData("scrub-interval: 24", "scrub-interval needs a unit")]
    [InlineData("scrub-interval: 3600000000000", "scrub-interval needs a unit")]
    [InlineData("scrub-interval: 24ms", "--scrub-interval must be 0 or at least 100ms")]
    [InlineData("audit-log-maxsize: 2GB", "write the number of megabytes: 2048")]
    [InlineData("backup-keep: 30ms", "--backup-keep must be at least 1s")]
    public void A_duration_without_a_unit_or_an_implausible_one_is_refused(string line, string error)
    {
        var start = Start.WithFile($"backup-to: backups\n{line}\n");
        Assert.Null(start.Loaded);
        Assert.Contains(error, start.Error);
    }

    [Theory]
    [InlineData("24h", 24)]
    [InlineData("0", 0)]
    public void The_scrub_interval_takes_a_unit_or_zero(string text, int hours) =>
        Assert.Equal(TimeSpan.FromHours(hours), Start.WithFile($"scrub-interval: {text}").Options.Member.ScrubInterval);

    [Theory]
    [InlineData("grpc-keepalive-timeout: 20", "nanoseconds")]
    [InlineData("heartbeat-interval: 1\nelection-timeout: 10", "milliseconds")]
    [InlineData("scrub-rate: 16", "bytes")]
    [InlineData("max-inflight-bytes: 512", "bytes")]
    [InlineData("auto-compaction-size: 2", "bytes")]
    [InlineData("audit-log-path: log\naudit-log-maxsize: 104857600", "megabytes")]
    [InlineData("grpc-keepalive-timeout: 20000000000\nmax-inflight-bytes: 0\nscrub-rate: 1048576", null)]
    [InlineData("heartbeat-interval: 10\nelection-timeout: 100\nauto-compaction-size: auto", null)]
    public void A_number_that_was_probably_meant_in_another_unit_gets_a_warning(string lines, string? unit) =>
        Assert.Equal(
            unit is null ? [] : [$"this setting is a number of {unit}, so its value is probably a mistake"],
            Start.WithFile(lines).Log.Select(static line => line.Message).Where(static m => m.Contains("mistake")));

    [Fact]
    public void Durations_of_etcd_stay_nanoseconds() =>
        Assert.Equal(
            TimeSpan.FromSeconds(7),
            Start.WithFile("grpc-keepalive-interval: 7000000000\n").Options.Grpc.KeepAliveInterval);
}
