using Netcd.Etcd.Configuration;
using Netcd.Etcd.Tests.Support;
using Netcd.TestSupport;

namespace Netcd.Etcd.Tests;

/// <summary>What the server does for the entry point and the health check of the image.</summary>
public sealed class ImageSettingTests
{
    [Fact]
    public void A_flag_overrides_a_default_of_the_image_but_not_a_variable_of_the_user()
    {
        Dictionary<string, string> variables = new() { ["ETCD_DATA_DIR"] = "default" };
        Assert.Null(Start.With(variables, "--data-dir=flag").Loaded);

        variables["NETCD_IMAGE_DEFAULTS"] = " ETCD_DATA_DIR";
        Assert.Equal("flag", Start.With(variables, "--data-dir=flag").Options.DataDir);
        Assert.Equal("default", Start.With(variables).Options.DataDir);
    }

    [LinuxTheory]
    [InlineData("etcd", "", "http://localhost:2379\n")]
    [InlineData("/bin/etcd -listen-client-urls http://0.0.0.0:7", "", "http://0.0.0.0:7\n")]
    [InlineData("etcd", "ETCD_LISTEN_CLIENT_URLS=https://[::]:7,http://10.0.0.1:8", "http://10.0.0.1:8\n")]
    [InlineData("etcd --config-file=etcd.yml", "", "https://0.0.0.0:9\n/tls/c\nCWD/k\n")]
    [InlineData("etcd grpc-proxy start", "", "")]
    [InlineData("etcdctl make-mirror other:2379", "", "")]
    public void The_health_check_finds_the_listener(string commandLine, string variable, string expected)
    {
        using var processes = new TempFolder();
        Directory.CreateDirectory(processes["1/cwd"]);
        File.WriteAllText(processes["1/cmdline"], commandLine.Replace(' ', '\0') + '\0');
        File.WriteAllText(processes["1/environ"], variable + '\0');
        File.WriteAllText(processes["1/cwd/etcd.yml"], """
            listen-client-urls: https://0.0.0.0:9
            client-transport-security: { cert-file: /tls/c, key-file: k, trusted-ca-file: ca }
            """);

        string found = ListenerCommand.Describe(processes.Path, new Dictionary<string, string>());

        Assert.Equal(expected.Replace("CWD", processes["1/cwd"]), found);
    }
}
