using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Offline;
using Netcd.TestSupport;

namespace Netcd.Etcdutl.Tests;

public sealed class LocalZoneTests
{
    private const string Berlin = "Europe/Berlin";

    [LinuxTheory]
    [InlineData("Asia/Tokyo", "2026-03-01 14:30", "2026-03-01T05:30")]
    [InlineData(":Asia/Kolkata", "2026-03-01 14:30", "2026-03-01T09:00")]
    [InlineData("Etc/GMT+3", "2026-03-01 14:30", "2026-03-01T17:30")]
    [InlineData("", "2026-03-01 14:30", "2026-03-01T14:30")]
    [InlineData(Berlin, "2026-03-29 01:59", "2026-03-29T00:59")]
    [InlineData(Berlin, "2026-03-29 03:00", "2026-03-29T01:00")]
    [InlineData("Australia/Sydney", "2026-01-01 11:00", "2026-01-01T00:00")]
    [InlineData("No/Such", "2026-03-01 14:30Z", "2026-03-01T14:30")]
    public void A_local_time_follows_TZ(string zone, string text, string utc) =>
        Assert.Equal($"{utc}:00", $"{MomentText.Parse(text, default, zone).UtcDateTime:s}");

    [LinuxTheory]
    [InlineData(Berlin, "2026-03-29 02:30", "does not exist")]
    [InlineData(Berlin, "2026-10-25 02:30", "write 2026-10-25T00:30:00Z or 2026-10-25T01:30:00Z")]
    [InlineData("JST-9", "2026-03-01 14:30", "give --at an offset")]
    [InlineData("UTC+3", "2026-03-01 14:30", "give --at an offset")]
    [InlineData("No/Such", "2026-03-01 14:30", "not a known time zone")]
    public void A_local_time_that_is_not_one_moment_is_refused(string zone, string text, string error) =>
        Assert.Contains(error, Assert.Throws<CommandException>(() => MomentText.Parse(text, default, zone)).Message);
}
