using Netcd.Etcd.Terminal;
using Netcd.Etcd.Tests.Support;
using Netcd.Server.Hosting;

namespace Netcd.Etcd.Tests;

/// <summary>What a person reads who starts a server by hand, and that nobody else gets it.</summary>
public sealed class TerminalTests
{
    private static readonly Dictionary<string, string> Nothing = [];

    [Fact]
    public void A_start_by_hand_prints_no_log()
    {
        Start start = Start.ByHand(Nothing);
        Assert.True(start.Loaded!.IsWatched);
        Assert.Equal("", start.Error);
    }

    [Fact]
    public void Who_asks_for_a_log_gets_the_usual_one()
    {
        string path = Path.GetTempFileName();
        File.WriteAllText(path, "log-level: info\n");
        Start[] starts = [Start.ByHand(Nothing, "--log-level=info"), Start.ByHand(Nothing, "--logger", "zap"), Start.ByHand(new() { ["ETCD_LOG_FORMAT"] = "json" }), Start.ByHand(Nothing, "--config-file", path)];
        File.Delete(path);
        Assert.All(starts, static start =>
        {
            Assert.False(start.Loaded!.IsWatched);
            Assert.Contains(start.Log, static line => line.Message == "Running: ");
        });
    }

    [Theory]
    [InlineData("--listen-client-urls=http://foo:1 --advertise-client-urls=http://foo:1", "error: failed to verify flags: expected IP in URL for binding (http://foo:1)\n")]
    [InlineData("word", "error: failed to verify flags: 'word' is not a valid flag\n")]
    public void Mistakes_are_told_in_words(string arguments, string text) => Assert.Equal(text, Start.ByHand(Nothing, arguments.Split(' ')).Error);

    [Fact]
    public void The_greeting_names_both_flags_that_a_self_signed_certificate_needs()
    {
        const string Url = "https://127.0.0.1:2379";
        var start = Start.With("--auto-tls", "--listen-client-urls=" + Url, "--advertise-client-urls=" + Url);

        Assert.Contains("--insecure-transport=false --insecure-skip-tls-verify put", Greeting.Of(start.Options));
    }

    [Theory]
    [InlineData("http://localhost:2379", "etcdctl put greeting hello")]
    [InlineData("http://0.0.0.0:2379", "etcdctl put greeting hello")]
    [InlineData("http://127.0.0.1:2400", "etcdctl --endpoints=http://127.0.0.1:2400 put greeting hello")]
    [InlineData("https://0.0.0.0:2379", "etcdctl --endpoints=https://127.0.0.1:2379 --cacert=ca.crt --cert=CERTIFICATE --key=KEY put greeting hello")]
    public void The_greeting_names_a_command_that_gets_in(string url, string command)
    {
        string[] trust = url.StartsWith("https:") ? ["--trusted-ca-file=ca.crt", "--client-cert-auth"] : [];
        EtcdOptions options = Start.With(
        [
            "--data-dir=/data", "--listen-client-urls=" + url, "--advertise-client-urls=" + url, "--cert-file=a",
            "--key-file=b", .. trust,
        ]).Options;
        string text = Greeting.Of(options);
        Assert.Contains($"try      {command}\n", text);
        Assert.Contains($"clients  {url}\n", text);
        Assert.Contains($"data     {Path.GetFullPath("/data")}\n", text);
    }
}
