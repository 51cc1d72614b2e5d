using Netcd.Etcd.Tests.Support;

namespace Netcd.Etcd.Tests;

/// <summary>The password of the discovery service stays out of the log.</summary>
public sealed class DiscoveryPasswordTests
{
    [Theory]
    [InlineData("--discovery-password=a=hunter2", "\"--discovery-password=***\"")]
    [InlineData("-discovery-password hunter2=a", "\"-discovery-password\",\"***\"")]
    [InlineData("--discovery-user ann:hunter2:a", "\"--discovery-user\",\"ann:***\"")]
    [InlineData("--discovery-user=ann --discovery-password hunter2 stray", "\"--discovery-user=ann\"")]
    public void The_logged_command_line_hides_the_password(string arguments, string logged)
    {
        var start = Start.With(arguments.Split(' '));

        Assert.DoesNotContain("hunter2", start.Error);
        Assert.Contains(logged, start.Error);
    }

    [Fact]
    public void The_logged_user_variable_hides_the_password()
    {
        var start = Start.With(new Dictionary<string, string> { ["ETCD_DISCOVERY_USER"] = "ann:hunter2" });

        Assert.DoesNotContain("hunter2", start.Error);
        Assert.Contains("ann:***", start.Error);
    }
}
