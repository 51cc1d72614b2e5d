using System.Text;
using Netcd.Processes;
using Netcd.TestSupport;

namespace Netcd.CommandLine.Tests.Scripting;

/// <summary>A snapshot has the keys and users of the v2 API only if they are open, or its caller is root.</summary>
public sealed class ProtectedV2SnapshotTests
{
    private const string Secret = "only-for-v2-users";

    [LinuxFact]
    public async Task An_anonymous_snapshot_leaves_out_protected_v2_data_and_says_so()
    {
        using var folder = new TempFolder();
        await using EtcdProcess server = await EtcdProcess.StartAsync(
            NetcdServer.Path, new EtcdOptions { Arguments = ["--enable-v2", "--bcrypt-cost=4"] });
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        await PutAsync($"keys/k?value={Secret}");
        Assert.Equal((true, false), await SaveAsync());

        await PutAsync("auth/users/root", """{"user":"root","password":"v2"}""");
        await PutAsync("auth/enable");
        Assert.Equal((false, true), await SaveAsync());
        Assert.DoesNotContain("$2a$", File.ReadAllText(folder["db"], Encoding.Latin1), StringComparison.Ordinal);
        ToolRun piped = await RunAsync("snapshot", "save", "-");
        Assert.Equal((false, true), (piped.Output.Contains(Secret), piped.Error.Contains("leaves out the v2 keys")));
        Assert.Contains("\nnetcd_snapshot_omits_v2_keys 1", await http.GetStringAsync(server.ClientUrl + "/metrics"));

        await RunAsync("user", "add", "root:v3");
        await RunAsync("auth", "enable");
        Assert.Equal((true, false), await SaveAsync("--user=root:v3"));
        Assert.Contains("\nnetcd_snapshot_omits_v2_keys 0", await http.GetStringAsync(server.ClientUrl + "/metrics"));

        async Task PutAsync(string path, string json = "")
        {
            using var body = new StringContent(json, Encoding.UTF8, "application/json");
            using HttpResponseMessage response = await http.PutAsync($"{server.ClientUrl}/v2/{path}", body);
            response.EnsureSuccessStatusCode();
        }

        async Task<(bool HasSecret, bool Warns)> SaveAsync(params string[] flags)
        {
            ToolRun run = await RunAsync(["snapshot", "save", folder["db"], .. flags]);
            string file = File.ReadAllText(folder["db"], Encoding.Latin1);
            return (file.Contains(Secret), run.Error.Contains("leaves out the v2 keys"));
        }

        async Task<ToolRun> RunAsync(params string[] words)
        {
            ToolRun run = await new ToolRun().RunAsync(
                ["etcdctl", $"--endpoints={server.ClientUrl}", "--command-timeout=30s", .. words]);
            Assert.True(run.ExitCode == 0, run.ToString());
            return run;
        }
    }
}
