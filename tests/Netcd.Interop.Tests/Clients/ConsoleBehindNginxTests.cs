using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Clients;

public sealed class ConsoleBehindNginxTests
{
    private const string Site = "etcd.example.com";

    [ExtendedFact]
    public async Task The_recipe_of_the_manual_serves_its_own_site_and_no_other()
    {
        using var files = new TempFolder();
        Run("openssl", "req", "-x509", "-newkey", "ec", "-pkeyopt", "ec_paramgen_curve:P-256", "-nodes", "-subj",
            "/CN=site", "-keyout", files["site.key"], "-out", files["site.crt"]);
        await using EtcdProcess server = await EtcdProcess.StartAsync(NetcdServer.Path);
        server.Ctl(NetcdServer.Tools, "user", "add", "root:secret");
        server.Ctl(NetcdServer.Tools, "auth", "enable");
        string guide = await File.ReadAllTextAsync(Path.Join(RepositoryPaths.Root, "docs/guides/security.md"));
        string recipe = guide.Split("```nginx")[1].Split("```")[0]
            .Replace("/etc/nginx", files.Path).Replace("127.0.0.1:2379", server.Endpoint);
        await using LoadBalancer nginx =
            await LoadBalancer.StartNginxAsync(port => recipe.Replace("443", $"127.0.0.1:{port}"));
        string[] login = ["-d", """{"name":"root","password":"secret"}""", "-c", files["cookies"]];
        string[] put = ["-X", "PUT", "-d", """{"key":"aw==","value":"dg=="}""", "-b", files["cookies"]];

        Assert.Contains("<!doctype html>", Send(Site, Site, "/console/"), StringComparison.OrdinalIgnoreCase);
        Assert.Matches("(?i)set-cookie: .*; secure", Send(Site, Site, "/console/api/session", login));
        Assert.StartsWith("HTTP/1.1 200", Send(Site, Site, "/console/api/key", put));
        Assert.StartsWith("HTTP/1.1 403", Send(Site, "other.example", "/console/api/key", put));
        Assert.StartsWith("HTTP/1.1 421", Send("other.example", "other.example", "/console/api/key", put));

        string Send(string host, string origin, string path, params string[] arguments) => Run(
            "curl",
            [
                "-sik", "--noproxy", "*", "--connect-to", $"::{nginx.Endpoint}", "-H", $"Origin: https://{origin}",
                "-H", "Accept-Language: en", "-H", "X-Netcd-Console: 1", "-H", "Content-Type: application/json",
                .. arguments, $"https://{host}{path}",
            ]);
    }

    private static string Run(string program, params string[] arguments)
    {
        CommandResult result = ProcessRunner.Run(program, arguments, ProcessCluster.Patience);
        Assert.True(result.ExitCode == 0, result.StderrText);
        return result.StdoutText;
    }
}
