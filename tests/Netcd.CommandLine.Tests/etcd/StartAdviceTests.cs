using Netcd.Etcd.Tests.Support;
using Netcd.Telemetry.Logging;

namespace Netcd.Etcd.Tests;

public sealed class StartAdviceTests
{
    [Theory]
    [InlineData("warn")]
    [InlineData("error")]
    [InlineData("fatal")]
    public void A_refusal_is_printed_at_every_log_level(string level) =>
        Assert.Contains("election-timeout", Start.With($"--log-level={level}", "--election-timeout=1").Refusal);

    [Fact]
    public void Advice_names_the_keys_of_the_configuration_file()
    {
        Start start = Start.WithFile("name: a");

        start.Loaded!.Log.Warn(
            "set --take-over-from=1e5,2f.", [("error", "add --take-over-accept-loss, or run `etcdutl --data-dir X`")]);

        Assert.Contains("""use `take-over-from: \"1e5,2f\"`, `take-over-accept-loss: true` in """, start.Error);
    }

    [Fact]
    public void Ignored_settings_are_recorded_unless_the_file_has_the_same_value() => Assert.Equal(
        [("auto-rejon", "auto-rejoin"), ("--data-dir", "data-dir")],
        Start.WithFile("name: a\nauto-rejon: true", "--name=a", "--data-dir=/b").Loaded!.IgnoredWithFile!);
}
