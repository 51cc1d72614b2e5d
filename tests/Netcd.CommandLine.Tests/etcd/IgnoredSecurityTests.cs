using Netcd.CommandLine.Tests.Scripting;
using Netcd.Etcd.Tests.Support;

namespace Netcd.Etcd.Tests;

/// <summary>A security setting that has no effect stops the start.</summary>
public sealed class IgnoredSecurityTests
{
    private const string Warning = "an ignored setting asks for security";
    private const string Advertise = "--advertise-client-urls=https://127.0.0.1:1 ";
    private const string Https = Advertise + "--listen-client-urls=https://127.0.0.1:1 ";
    private const string PeerHttps = "--listen-peer-urls=https://0.0.0.0:2 ";
    private const string Ca = "--client-cert-auth --trusted-ca-file=ca ";
    private const string PeerCa = "--peer-client-cert-auth --peer-trusted-ca-file=ca ";
    private const string HttpsKey = "listen-client-urls: https://127.0.0.1:1\n";

    [Theory]
    [InlineData(Ca, "use https URLs, or remove --client-cert-auth")]
    [InlineData("--trusted-ca-file=ca", "use https URLs, or remove --trusted-ca-file")]
    [InlineData(PeerCa + "--listen-peer-urls=http://0.0.0.0:2", "no URL in --listen-peer-urls uses TLS")]
    [InlineData(PeerCa + "--listen-peer-urls=http://localhost:2,http://10.0.0.1:2", "Move a running cluster to TLS")]
    [InlineData(PeerCa, null)]
    [InlineData(PeerCa + "--listen-peer-urls=http://127.0.0.2:2,http://[::1]:2", null)]
    [InlineData("--proxy=on --listen-client-urls=http://127.0.0.1:1 " + Ca, "use https URLs")]
    [InlineData(
        Ca + Advertise + "--listen-client-urls=http://0.0.0.0:1 --listen-metrics-urls=https://0.0.0.0:3",
        "use https URLs")]
    [InlineData(Https + "--client-cert-auth", "every public CA; set --trusted-ca-file")]
    [InlineData(PeerHttps + "--peer-client-cert-auth", "every public CA; set --peer-trusted-ca-file")]
    [InlineData(Https + "--client-cert-allowed-hostname=a", "set --trusted-ca-file")]
    [InlineData(Https + "--client-cert-allowed-cn=a", "set --trusted-ca-file")]
    [InlineData(Https + "--client-crl-file=crl", "set --trusted-ca-file")]
    [InlineData(PeerHttps + "--peer-cert-allowed-cn=a", "set --peer-trusted-ca-file")]
    [InlineData(Https + Ca, null)]
    [InlineData(Https + "--cert-file=crt --key-file=key", null)]
    [InlineData(Ca + Advertise + "--listen-client-urls=http://127.0.0.1:3,https://0.0.0.0:1", null)]
    [InlineData(Ca + "--listen-metrics-urls=https://0.0.0.0:3", null)]
    [InlineData("--client-cert-auth=false --trusted-ca-file=", null)]
    [InlineData("--peer-trusted-ca-file=ca", null)]
    [InlineData("--proxy=on --trusted-ca-file=ca --peer-client-cert-auth --peer-trusted-ca-file=ca", null)]
    public void Flags_that_would_leave_a_port_open_are_refused(string flags, string? remedy) =>
        Check(Start.With(flags.Split(' ', StringSplitOptions.RemoveEmptyEntries)), remedy);

    [Theory]
    [InlineData("ETCD_CA_FILE=ca", "--name=a", "set --trusted-ca-file instead")]
    [InlineData("ETCD_PEER_CA_FILE=ca", "--name=a", "set --peer-trusted-ca-file instead")]
    [InlineData("ETCD_CLIENT_CERT_AUTH=true", "--config-file=EMPTY", "client-transport-security.client-cert-auth")]
    [InlineData("ETCD_CLIENT_CERT_AUTH=0", "--config-file=EMPTY", null)]
    [InlineData("ETCD_BACKUP_TO=b", "--config-file=EMPTY", "set backup-to")]
    [InlineData("ETCD_BACKUP_KEYFILE=k", "--backup-to=b", "set --backup-key-file")]
    [InlineData("ETCD_BACKUP_DIR=b", "--config-file=EMPTY", null)]
    [InlineData("ETCD_CA_FILE=", "--name=a", null)]
    [InlineData("ETCD_CA_FILE=ca", Https + "--trusted-ca-file=ca", null)]
    [InlineData("ETCD_CLIENT_CERTS_AUTH=false", "--name=a", null)]
    [InlineData("ETCD_CERT_FILE=crt", "--name=a", null)]
    [InlineData("ETCD_SERVICE_PORT=2379", "--name=a", null)]
    public void An_ignored_variable_is_refused_unless_its_replacement_is_set(
        string variable, string flags, string? remedy)
    {
        var environment = new Dictionary<string, string> { [variable.Split('=')[0]] = variable.Split('=')[1] };
        using var folder = new TestSupport.TempFolder();
        File.WriteAllText(folder["empty"], "");
        string[] arguments = [.. flags.Split(' ').Select(flag => flag.Replace("EMPTY", folder["empty"]))];

        Check(Start.With(environment, arguments), remedy);
    }

    [Theory]
    [InlineData("ca-file: ca", "--name=a", "client-transport-security.trusted-ca-file")]
    [InlineData("peer-transport-security:\n  ca-file: ca", "--name=a", "peer-transport-security.trusted-ca-file")]
    [InlineData("client-cert-auth: true", "--name=a", "client-transport-security.client-cert-auth")]
    [InlineData("peer-client-cert-auth: true", "--name=a", "peer-transport-security.client-cert-auth")]
    [InlineData("allowed-cn: [a]", "--name=a", "client-transport-security.allowed-cn")]
    [InlineData("peer-transport:\n  client-cert-auth: true", "--name=a", "peer-transport-security.client-cert-auth")]
    [InlineData("client-transport-security:\n  tls-min-version: TLS1.3", "--name=a", "set tls-min-version")]
    [InlineData("name: a", "--client-cert-auth", "client-transport-security.client-cert-auth")]
    [InlineData("client-cert-auth: false\nca-file:\nallowed-cn: []", "--client-cert-auth=false", null)]
    [InlineData("other-program:\n  crl: a", "--name=a", null)]
    [InlineData(
        HttpsKey + "client-transport-security:\n  client-cert-auth: true\n  trusted-ca-file: ca", "--client-cert-auth",
        null)]
    public void With_a_file_the_replacement_is_a_key(string lines, string flag, string? remedy) =>
        Check(Start.WithFile(lines, flag), remedy);

    [Theory]
    [InlineData("backup-to: b", "--backup-key-file=k", "set backup-key-file in the configuration file")]
    [InlineData("backup-to: b\nbackup-key-file: other", "--backup-key-file=k", "set backup-key-file")]
    [InlineData("backup-to: b\nclient-transport-security:\n  backup-key-file: k", "--name=a", "set backup-key-file")]
    [InlineData("backup-to: b\nbackup:\n  key-file: k", "--name=a", "set backup-key-file")]
    [InlineData("backup-to: b\nbackup_key_file: k", "--name=a", "set backup-key-file")]
    [InlineData("backup-to: b\nbackup-key-fiel: k", "--name=a", "set backup-key-file")]
    [InlineData("backup-to: b", "--backup-keep=720h", "set backup-keep")]
    [InlineData("name: a", "--backup-to=b", "set backup-to")]
    [InlineData("name: a", "--audit-log-path=a", "set audit-log-path")]
    [InlineData("name: a", "--quota-file=q", "set quota-file")]
    [InlineData("name: a", "--console-read-only", "set console-read-only")]
    [InlineData("backup-to: b\nbackup-key-file: k", "--backup-key-file=k", null)]
    [InlineData("backup-to: b", "--backup-key-file=", null)]
    [InlineData("backup-to: b", "--backup-interval=1s", null)]
    [InlineData("name: a", "--backup-key-file=k", null)]
    [InlineData("backup-tool:\n  keep: 3", "--max-user-rate=0", null)]
    public void A_protection_that_only_netcd_has_is_never_ignored(string lines, string flag, string? remedy) =>
        Check(Start.WithFile(lines, flag), remedy);

    [Theory]
    [InlineData("client_cert_auth: true")]
    [InlineData("client-certs-auth: true")]
    [InlineData("backup-tool:\n  ca-file: ca")]
    [InlineData(HttpsKey + "client-cert-auth: true\nclient-transport-security:\n  trusted-ca-file: ca")]
    public void A_guessed_name_or_a_port_that_is_protected_anyway_gets_only_a_warning(string lines)
    {
        Start start = Start.WithFile(lines);

        Assert.NotNull(start.Loaded);
        Assert.Contains(Warning, start.Error);
    }

    [Theory]
    [InlineData("check --client-cert-auth --trusted-ca-file=ca", "use https URLs")]
    [InlineData("grpc-proxy start --listen-addr=127.0.0.1:0 --trusted-ca-file=ca", "add --cert-file")]
    [InlineData("grpc-proxy start --listen-addr=127.0.0.1:0 --client-crl-file=crl", "set --trusted-ca-file")]
    public async Task The_check_and_the_proxy_fail_too(string arguments, string remedy)
    {
        ToolRun run = await new ToolRun().RunAsync(["etcd", .. arguments.Split(' ')]);

        Assert.Equal(1, run.ExitCode);
        Assert.Contains(remedy, run.Output + run.Error);
    }

    private static void Check(Start start, string? remedy)
    {
        Assert.True((start.Loaded is null) == (remedy is not null), start.Error);
        Assert.Contains(remedy ?? "", start.Refusal ?? "");
        Assert.True(remedy is not null || !start.Error.Contains(Warning), start.Error);
    }
}
