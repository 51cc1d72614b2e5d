using System.Security.Cryptography;
using Netcd.Interop.Tests.Support;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Auth;

/// <summary>Credentials that cannot work are reported.</summary>
public sealed class TokenSettingsTests
{
    [ExtendedTheory]
    [InlineData("ES256", false, "The settings are ES256 key ")]
    [InlineData("HS256", false, "A token that works on ")]
    [InlineData("ES256", true, null)]
    [InlineData("HS256", true, null)]
    public async Task Doctor_reports_different_JWT_keys(string method, bool isShared, string? evidence)
    {
        using var keys = new TempFolder();
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(new ClusterOptions
        {
            Kinds = [NetcdServer.Tools with { Name = "one" }, NetcdServer.Tools with { Name = "two" }],
            Arguments = kind => [$"--auth-token=jwt,sign-method={method},priv-key={KeyOf(kind.Name)}"],
        });
        var ctl = new Ctl(OwnCtl.Path, cluster.Members[0].Process.Endpoint);
        Assert.Equal(0, ctl.Run("user", "add", "root:secret").ExitCode);
        Assert.Equal(0, ctl.Run("auth", "enable").ExitCode);

        string report = ctl.Run("--user=root:secret", "doctor").StdoutText;

        Assert.Equal(evidence is not null, report.Contains("different JWT keys", StringComparison.Ordinal));
        Assert.Contains(evidence ?? "2 of 2 members up", report);

        string KeyOf(string member)
        {
            string path = keys[isShared ? "shared" : member];
            using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
            if (!File.Exists(path))
            {
                File.WriteAllText(path, key.ExportECPrivateKeyPem());
            }

            return path;
        }
    }

    [LinuxFact]
    public async Task A_new_password_is_never_empty_or_shortened()
    {
        await using AuthServer server = await AuthServer.StartAsync(NetcdServer.Path);

        CommandResult[] empty =
        [
            Run("", "add", "unset:"), Run("\n", "add", "piped", "--interactive=false"),
            Run(" \n", "passwd", "bob", "--interactive=false"),
        ];
        Assert.All(empty, static result => Assert.Contains("--no-password", result.StderrText));
        Assert.Equal(0, Run("a long phrase\r\n", "passwd", "alice", "--interactive=false").ExitCode);

        Assert.Equal("alice\nbob\ncert\nroot\n", Run("", "list").StdoutText);
        await server.LogInAsync("bob");
        var login = new Protocol.Rpc.AuthenticateRequest { Name = "alice", Password = "a long phrase" };
        await server.DoAsync("nobody", "Auth/Authenticate", login);

        CommandResult Run(string input, params string[] words) => OwnCtl.RunHere(
            ["--user=root:rootpw", "user", .. words], System.Text.Encoding.UTF8.GetBytes(input),
            server.Process.Endpoint, "3");
    }

    [LinuxFact]
    public async Task A_password_for_a_user_without_one_is_refused_unless_it_is_the_root_password_setting()
    {
        Dictionary<string, string> variables = [];
        await using EtcdProcess server =
            await EtcdProcess.StartAsync(NetcdServer.Path, new EtcdOptions { Environment = variables });
        Assert.Equal(0, Run("", "user", "add", "root", "--no-password").ExitCode);

        CommandResult change = Run("secret\n", "user", "passwd", "root", "--interactive=false");

        Assert.Equal((1, ""), (change.ExitCode, change.StdoutText));
        Assert.Contains("the user was added with --no-password", change.StderrText);

        variables["NETCD_ROOT_PASSWORD"] = "secret";
        await server.RestartAsync();
        await server.Log.LineAsync("authentication is enabled").WaitAsync(ProcessCluster.Patience);
        Assert.Equal("root\n", Run("", "--user=root:secret", "user", "list").StdoutText);

        CommandResult Run(string input, params string[] words) =>
            OwnCtl.RunHere(words, System.Text.Encoding.UTF8.GetBytes(input), server.Endpoint, "3");
    }
}
