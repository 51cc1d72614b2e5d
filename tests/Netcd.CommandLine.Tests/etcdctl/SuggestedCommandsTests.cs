using Netcd.CommandLine.Flags;
using Netcd.Etcdctl.Commands;
using Netcd.Etcdctl.Session;

namespace Netcd.Etcdctl.Tests;

public sealed class SuggestedCommandsTests
{
    [Fact]
    public void A_quoted_command_gets_the_flags_and_keeps_its_own_endpoint()
    {
        var flags = new FlagValues(GlobalFlags.All);
        FlagParser.Parse(["--endpoints=a,b", "--cacert=ca"], flags, []);

        Assert.Equal(
            "Run `etcdctl --cacert=ca --endpoints=b defrag`.",
            new SuggestedCommands(flags).CompleteQuoted("Run `etcdctl --endpoints=b defrag`."));
    }

    [Theory]
    [InlineData("--endpoints=https://a:2379,https://b:2379", "--endpoints=https://a:2379,https://b:2379 ")]
    [InlineData("--cacert=my ca.crt", "--cacert='my ca.crt' ")]
    [InlineData("--user=root:secret", "--user=root ")]
    [InlineData("--password=secret", "")]
    [InlineData("--auth-jwt-token=secret", "--auth-jwt-token=\"$TOKEN\" ")]
    [InlineData("--write-out=json", "")]
    public void Each_call_of_etcdctl_gets_the_connection_flags_without_secrets(string given, string added)
    {
        var flags = new FlagValues(GlobalFlags.All);
        Assert.Equal("", FlagParser.Parse([given], flags, []));

        Assert.Equal(
            $"etcdctl {added}compact 7 && date && etcdctl {added}defrag",
            new SuggestedCommands(flags).Complete("etcdctl compact 7 && date && etcdctl defrag"));
    }
}
