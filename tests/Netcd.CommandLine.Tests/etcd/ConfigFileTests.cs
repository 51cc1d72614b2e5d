using Netcd.Etcd.Tests.Support;
using Netcd.Server.Hosting;

namespace Netcd.Etcd.Tests;

/// <summary>Settings from a YAML or JSON file.</summary>
public sealed class ConfigFileTests
{
    [Theory]
    [InlineData("auto-compaction-retention: \"1\"", 3600)]
    [InlineData("auto-compaction-retention: 2s", 2)]
    [InlineData("auto-compaction-retention: 2s\nauto-compaction-mode: \"\"", 2)]
    public void A_retention_without_a_mode_is_periodic(string text, int seconds) =>
        Assert.Equal(TimeSpan.FromSeconds(seconds), Start.WithFile(text).Options.Compaction.AutoRetention);

    [Fact]
    public void A_file_sets_texts_numbers_lists_and_sections()
    {
        EtcdOptions options = Start.WithFile(
            """
            # a comment
            name: 'n1'
            data-dir: /tmp/n1.etcd
            snapshot-count: 500
            pre-vote: false
            listen-client-urls: http://127.0.0.1:2,http://127.0.0.1:1
            advertise-client-urls: http://127.0.0.1:1
            grpc-keepalive-timeout: 3000000000
            quota-backend-bytes: -1
            auto-compaction-mode: revision
            auto-compaction-retention: "10"
            socket-options:
              reuse-port: true
            log-outputs: [stderr]
            nobody-knows-this: 1
            initial-cluster: null
            """).Options;

        Assert.Equal(("n1", "/tmp/n1.etcd", 500UL, false), (options.Name, options.DataDir, options.Raft.SnapshotCount, options.Raft.PreVote));
        Assert.Equal(["http://127.0.0.1:1", "http://127.0.0.1:2"], options.Urls.ListenClient.Select(u => u.Text));
        Assert.Equal(TimeSpan.FromSeconds(3), options.Grpc.KeepAliveTimeout);
        Assert.Equal((-1L, 10L, true), (options.Storage.QuotaBytes, options.Compaction.AutoRevisions, options.Urls.ReusePort));
        Assert.Equal("n1=http://localhost:2380", options.Cluster.InitialCluster);
    }

    [Fact]
    public void A_file_may_be_JSON() =>
        Assert.Equal(("n1", 7UL), Start.WithFile("""{"name": "n1", "max-txn-ops": 7}""").Options is var o ? (o.Name, o.Limits.MaxTxnOps) : default);

    [Fact]
    public void With_a_file_flags_and_variables_do_not_count()
    {
        Assert.Equal("file", Start.WithFile("name: file", "--name=flag", "--max-txn-ops=7").Options.Name);
        Assert.Equal(128UL, Start.WithFile("name: file", "--max-txn-ops=7").Options.Limits.MaxTxnOps);
    }

    [Fact]
    public void An_empty_file_gives_the_defaults() => Assert.Equal("default", Start.WithFile("").Options.Name);

    [Theory]
    [InlineData("snapshot-count: abc", "error unmarshaling JSON: while decoding JSON: json: cannot unmarshal string into Go struct field configYAML.Config.snapshot-count of type uint64")]
    [InlineData("- a", "error unmarshaling JSON: while decoding JSON: json: cannot unmarshal array into Go value of type embed.configYAML")]
    [InlineData("initial-cluster-state: old", "unexpected clusterState \"old\"")]
    [InlineData("heartbeat-interval: 0", "--heartbeat-interval must be >0 (set to 0ms)")]
    public void What_a_file_says_wrongly_is_refused(string text, string message)
    {
        var start = Start.WithFile(text);

        Assert.Null(start.Loaded);
        Assert.Equal(1, start.ExitCode);
        Assert.Equal(message, start.Refusal);
    }

    [Theory]
    [InlineData("name: [")]
    [InlineData("a: b: c")]
    [InlineData("name: *nobody")]
    [InlineData("\tname: a")]
    [InlineData("name: a\nclient-transport-security:\n\tcert-file: b")]
    [InlineData("client-transport-security:\n  cert-file: a\n\tkey-file: b")]
    public void What_is_no_YAML_is_refused(string text)
    {
        var start = Start.WithFile(text);

        Assert.Equal(1, start.ExitCode);
        Assert.StartsWith("error converting YAML to JSON: yaml: ", start.Refusal);
    }

    [Theory]
    [InlineData("name: \"a\\\nb\"\nmax-txn-ops: 7")]
    [InlineData("name: \"ab\"#comment\nmax-txn-ops: !!int 7\nlog-outputs: [stderr]#comment")]
    [InlineData("name: !!binary YWI=\nmax-txn-ops: 7")]
    [InlineData("name: ab\nmax-txn-ops: 7\nlog-outputs: [\nstderr\n]")]
    [InlineData("name: ab\nmax-txn-ops: 7\nunknown:\n  names: [\n  a,\n  b\n  ]")]
    [InlineData("{\n\t\"name\":\"a\\u0062\",\n\t\"max-txn-ops\":7,\"data-dir\":\"a\\/b\"}")]
    public void What_the_library_of_etcd_tolerates_is_read(string text)
    {
        EtcdOptions options = Start.WithFile(text).Options;

        Assert.Equal(("ab", 7UL), (options.Name, options.Limits.MaxTxnOps));
    }

    [Fact]
    public void A_bad_URL_in_a_file_is_told_in_plain_text()
    {
        var start = Start.WithFile("listen-client-urls: nonsense");

        Assert.Equal(1, start.ExitCode);
        Assert.StartsWith("unexpected error setting up listen-client-urls: URL scheme must be http, https, unix, or unixs: nonsense; write http://nonsense:2379 (", start.Error);
        Assert.EndsWith(", line 1)\n", start.Error);
    }

    [Fact]
    public void A_file_that_nests_without_end_is_refused() =>
        Assert.Contains("too large or too deep", Start.WithFile(string.Concat(Enumerable.Repeat("[", 5000))).Refusal);

    [Theory]
    [InlineData("log-outputs: [stderr\nname: \"1\"", 2)]
    [InlineData("a: 1\ncipher-suites: [A, B\nb: 1\nname: x", 3)]
    [InlineData("name: {node-a\ndata-dir: x", 2)]
    [InlineData("{\n \"name\": \"a\"\n \"data-dir\": \"b\"\n}", 3)]
    [InlineData("data-dir: x\nname: 'node-a\nwal-dir: x", 2)]
    [InlineData("client-transport-security:\n  cert-file: a\n\tkey-file: b", 3)]
    [InlineData("data-dir: x\n\tname: b", 2)]
    [InlineData("# comment\n\tname: b", 2)]
    [InlineData("name: a\n data-dir: b", 2)]
    [InlineData("name: a\nmax-txn-ops: many", 2)]
    [InlineData("name: a\nclient-transport-security:\n  client-cert-auth: maybe", 3)]
    public void A_mistake_is_one_line_with_file_line_and_cause(string text, int line)
    {
        var start = Start.WithFile(text);

        Assert.Equal(1, start.ExitCode);
        string told = Assert.Single(start.Error.Split('\n'), static l => l.Contains("failed to verify flags", StringComparison.Ordinal));
        Assert.Matches("\"path\":\"(/|[A-Za-z]:)", told);
        Assert.Contains($"\"line\":{line}}}", told);
        Assert.DoesNotContain("   at ", start.Error);
    }

    [Theory]
    [InlineData("data_dir: x", "data_dir", "data-dir")]
    [InlineData("nmae: x", "nmae", "name")]
    [InlineData("cert-file: x", "cert-file", "client-transport-security.cert-file")]
    [InlineData("ETCD_WAL_DIR: x", "ETCD_WAL_DIR", "wal-dir")]
    [InlineData("client-transport-security:\n  trusted-ca: x", "client-transport-security.trusted-ca", "")]
    [InlineData("peer-transport-security:\n  certfile: x", "peer-transport-security.certfile", "peer-transport-security.cert-file")]
    [InlineData("nothing-like-it: x", "nothing-like-it", "")]
    public void An_unknown_key_is_named_with_the_nearest_one(string text, string key, string nearest)
    {
        var start = Start.WithFile(text);

        Assert.NotNull(start.Loaded);
        Assert.Contains($"\"key\":\"{key}\",\"nearest-key\":\"{nearest}\"", start.Error);
    }

    [Fact]
    public void Flags_and_variables_beside_a_file_are_named()
    {
        var start = Start.WithFile("name: a", "--data-dir=x");
        Assert.Contains(start.Log, static l => l is { Level: "warn", Message: "setting is ignored because a configuration file is in use" });
        Assert.Contains("\"setting\":\"--data-dir\"", start.Error);

        string path = Path.GetTempFileName();
        Assert.Contains("\"setting\":\"ETCD_NAME\"", Start.With(new Dictionary<string, string> { ["ETCD_NAME"] = "b", ["ETCD_CONFIG_FILE"] = path }).Error);
        File.Delete(path);
    }

    [Theory]
    [InlineData("utf-8", true)]
    [InlineData("utf-16", true)]
    [InlineData("utf-16BE", true)]
    [InlineData("utf-8", false)]
    public void A_file_may_come_from_any_editor(string encoding, bool hasMark)
    {
        var kind = System.Text.Encoding.GetEncoding(encoding);
        byte[] text = [.. hasMark ? kind.GetPreamble() : [], .. kind.GetBytes("name: kn\u00f6t  \r\nmax-txn-ops:\t7\t\r\n\r\nclient-transport-security:\r\n  cert-file: c \r\n")];

        EtcdOptions options = Start.WithFile(text).Options;

        Assert.Equal(("kn\u00f6t", 7UL, "c"), (options.Name, options.Limits.MaxTxnOps, options.Tls.Client.CertFile));
    }

    [Fact]
    public void Bad_bytes_after_a_mark_and_UTF16_without_one_are_refused()
    {
        Assert.Contains("not valid UTF-8", Start.WithFile([.. "\uFEFFname: kn"u8, 0xf6]).Refusal);
        Assert.Contains("not valid UTF-8", Start.WithFile(System.Text.Encoding.Unicode.GetBytes("name: a")).Refusal);
    }

    [Fact]
    public void A_text_in_an_old_code_page_is_refused_rather_than_misread()
    {
        var start = Start.WithFile([.. "data-dir: x\nname: kn"u8, 0xf6, .. "t\n"u8]);

        Assert.Contains("not valid UTF-8", start.Refusal);
        Assert.Contains("\"line\":2}", start.Error);
    }
}
