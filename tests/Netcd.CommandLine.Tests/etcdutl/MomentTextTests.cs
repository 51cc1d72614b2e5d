using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Offline;
using Netcd.TestSupport;

namespace Netcd.Etcdutl.Tests;

public sealed class MomentTextTests
{
    private static readonly DateTimeOffset Now = new(2026, 3, 1, 12, 0, 0, TimeSpan.Zero);

    [Theory]
    [InlineData("10 minutes ago", 600)]
    [InlineData(" An Hour  AGO", 3600)]
    [InlineData("1h30m ago", 5400)]
    [InlineData("90s ago", 90)]
    [InlineData("1 day 2 seconds ago", 86_402)]
    [InlineData("2d ago", 172_800)]
    [InlineData("2026-03-01t11:59:00z", 60)]
    [InlineData("2026-03-01 12:00 +01:00", 3600)]
    [InlineData("2026-03-01 11:00:00 UTC", 3600)]
    [InlineData("10min ago", 600)]
    [InlineData("yesterday", 86_400)]
    [InlineData("@1772366340", 60)]
    [InlineData("Sun Mar  1 11:59:00 UTC 2026", 60)]
    [InlineData("Sun Mar  1 12:59:00 PM +01 2026", 60)]
    [InlineData("Sun 01 Mar 2026 11:59:00 AM UTC", 60)]
    [InlineData("Sun, 01 Mar 2026 06:59:00 -0500", 60)]
    public void Times_are_read_as_people_write_them(string text, int secondsAgo) => Assert.Equal(Now.AddSeconds(-secondsAgo), MomentText.Parse(text, Now));

    [Theory]
    [InlineData("")]
    [InlineData("ago")]
    [InlineData("10 ago")]
    [InlineData("-5m ago")]
    [InlineData("3 months ago")]
    [InlineData("60000 days ago")]
    [InlineData("03/01/2026 11:00")]
    [InlineData("2026-02-30")]
    [InlineData("@1772366400000")]
    public void What_is_unclear_is_refused(string text) => Assert.Contains("is not a time", Assert.Throws<CommandException>(() => MomentText.Parse(text, Now)).Message);

    [LinuxTheory]
    [InlineData("2026-03-01", "2026-02-28T23:00:00")]
    [InlineData("Sun Mar  1 11:00:00 CET 2026", "2026-03-01T10:00:00")]
    public void A_date_alone_and_a_local_zone_name_mean_local_time(string text, string utc) =>
        Assert.Equal(utc, $"{MomentText.Parse(text, Now, "Europe/Berlin").UtcDateTime:s}");

    [Fact]
    public void The_name_of_another_zone_is_not_guessed() => Assert.Contains(
        "give an offset",
        Assert.Throws<CommandException>(() => MomentText.Parse("Sun Mar 1 11:00:00 CST 2026", Now, "UTC")).Message);
}
