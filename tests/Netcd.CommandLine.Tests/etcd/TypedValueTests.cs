using Netcd.Etcd.Tests.Support;

namespace Netcd.Etcd.Tests;

/// <summary>A value in a common form is accepted, or the error names the form to use.</summary>
public sealed class TypedValueTests
{
    [Theory]
    [InlineData("--quota-backend-bytes=8Gi", "write the number of bytes: 8589934592")]
    [InlineData("--auto-compaction-retention=1d", "write 24h")]
    [InlineData("--auth-token-ttl=1d", "write the number of seconds: 86400")]
    [InlineData("--grpc-keepalive-interval=90min", "write 1h30m")]
    [InlineData("--emulated-version=v3.6", "write one of ")]
    public void A_rejected_flag_names_the_accepted_form(string flag, string advice) =>
        Assert.Contains(advice, Start.With(flag).Error);

    [Theory]
    [InlineData("auto-compaction-retention: 1", "write it in quotes")]
    [InlineData("log-outputs: stderr, a.log", "write a list: [stderr, a.log]")]
    [InlineData("listen-client-urls: [a, b]", "write one string with commas")]
    public void A_rejected_setting_names_the_accepted_form(string line, string advice) =>
        Assert.Contains(advice, Start.WithFile(line).Error);

    [Fact]
    public void A_configuration_file_can_name_revocation_lists()
    {
        var tls = Start.WithFile("""
            listen-client-urls: https://127.0.0.1:1
            listen-peer-urls: https://127.0.0.1:2
            client-transport-security: { trusted-ca-file: ca, crl-file: a }
            peer-transport-security: { trusted-ca-file: ca, crl-file: b }
            """).Options.Tls;

        Assert.Equal(("a", "b"), (tls.Client.CrlFile, tls.Peer.CrlFile));
    }

    [Theory]
    [InlineData("auto", 0, true)]
    [InlineData("Auto", 0, true)]
    [InlineData("0", 0, false)]
    [InlineData("5000", 5000, true)]
    public void The_compaction_size_is_auto_or_a_number(string text, long bytes, bool compactsEarly) => Assert.All(
        [Start.With($"--auto-compaction-size={text}").Options, Start.WithFile($"auto-compaction-size: {text}").Options],
        o => Assert.Equal((bytes, compactsEarly), (o.Member.AutoCompactionBytes, o.Member.CompactsEarly)));

    [Fact]
    public void An_unquoted_version_is_accepted() => Assert.NotNull(Start.WithFile("emulated-version: 3.6").Loaded);

    [Fact]
    public void Spaces_after_commas_are_ignored()
    {
        Start start = Start.With("--audit-log-path=audit.log", "--audit-log-skip-users=a, b");

        Assert.Equal(["a", "b"], start.Options.Audit.SkipUsers);
    }
}
