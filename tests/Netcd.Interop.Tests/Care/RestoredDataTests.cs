using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Netcd.Interop.Tests.Support;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Care;

/// <summary>A restore loses nothing in silence, and refuses what clients remember of the undone state.</summary>
public sealed class RestoredDataTests : IDisposable
{
    private readonly TempFolder _files = new();
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });

    public void Dispose()
    {
        _http.Dispose();
        _files.Dispose();
    }

    [ExtendedTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_restore_of_a_database_keeps_the_v2_keys(bool isKilled)
    {
        await using EtcdProcess server = await StartAsync("--enable-v2");
        string url = server.ClientUrl + "/v2/keys/leader";
        (await _http.PutAsync(url + "?value=db1", null)).EnsureSuccessStatusCode();
        await (isKilled ? server.KillAsync() : server.TerminateAsync());

        await RestoreAsync(server, _files["old/member/snap/db"], "--skip-hash-check");

        Assert.Contains("db1", await _http.GetStringAsync(url));
    }

    [ExtendedFact]
    public async Task A_restore_beside_a_damaged_WAL_fails_and_its_advice_works()
    {
        await using EtcdProcess server = await StartAsync();
        Ctl(server, "put", "early", "a mark");
        Ctl(server, "put", "late", "value");
        await server.TerminateAsync();
        string wal = Directory.GetFiles(server.DataDirectory + "/member/wal", "*.wal").Single();
        using (FileStream file = File.Open(wal, FileMode.Open))
        {
            byte[] start = new byte[1 << 16];
            file.Position = start.AsSpan(0, file.Read(start)).IndexOf("a mark"u8);
            file.WriteByte((byte)'X');
        }

        string database = server.DataDirectory + "/member/snap/db";
        CommandResult refused =
            OwnUtl.Run("snapshot", "restore", database, "--skip-hash-check", "--data-dir", _files["new"]);

        Assert.Equal((1, false), (refused.ExitCode, Path.Exists(_files["new"])));
        Assert.Contains($"`cp {database} alone.db`", refused.StderrText);
        File.Copy(database, _files["alone.db"]);
        await RestoreAsync(server, _files["alone.db"], "--skip-hash-check");
        Assert.Contains("value", Ctl(server, "get", "late"));
    }

    [ExtendedTheory]
    [InlineData]
    [InlineData("--bump-revision=0")]
    public async Task A_web_token_from_the_undone_state_ends_with_its_password(params string[] flags)
    {
        await File.WriteAllTextAsync(_files["key"], new string('k', 64));
        await using EtcdProcess server =
            await StartAsync("--bcrypt-cost=4", $"--auth-token=jwt,sign-method=HS256,priv-key={_files["key"]}");
        Ctl(server, "user", "add", "root:leaked");
        Ctl(server, "user", "grant-role", "root", "root");
        Ctl(server, "auth", "enable");
        Ctl(server, "--user=root:leaked", "snapshot", "save", _files["saved"]);
        Ctl(server, "--user=root:leaked", "user", "add", "extra:secret");
        Ctl(server, "--user=root:leaked", "user", "grant-role", "extra", "root");
        JsonNode? login = await CallAsync(server, "auth/authenticate", new { name = "root", password = "leaked" });
        _http.DefaultRequestHeaders.TryAddWithoutValidation("Authorization", (string)login!["token"]!);
        await server.TerminateAsync();
        await RestoreAsync(server, _files["saved"], flags);

        Assert.NotNull(await CallAsync(server, "auth/user/changepw", new { name = "root", password = "fresh" }));

        Assert.Null(await CallAsync(server, "auth/user/add", new { name = "spare", password = "secret" }));
        Assert.Null(await CallAsync(server, "kv/put", new { key = "aw==" }));
        Ctl(server, "--user=root:fresh", "put", "k", "v");
    }

    [ExtendedFact]
    public async Task A_member_with_other_flags_does_not_bootstrap_beside_a_backup()
    {
        await using EtcdProcess server = await StartAsync("--backup-to", _files["backup"]);
        Ctl(server, "put", "key", "value");
        await Poll.UntilAsync("the backup", ProcessCluster.Patience, async () =>
            (await _http.GetStringAsync(server.ClientUrl + "/metrics")).Contains("\nnetcd_backup_revision 2"));
        await server.TerminateAsync();

        IOException refusal = await Assert.ThrowsAsync<IOException>(() => StartAsync("--backup-to", _files["backup"]));

        Assert.Contains("refusing to bootstrap an empty cluster", refusal.Message);
    }

    [ExtendedFact]
    public async Task The_restore_command_that_members_print_after_a_total_loss_works()
    {
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(new()
        {
            Kinds = [NetcdServer.Tools, NetcdServer.Tools],
            Arguments = _ => ["--backup-to", _files["backup"]],
        });
        EtcdProcess[] servers = [.. cluster.Members.Select(static member => member.Process)];
        Ctl(servers[0], "put", "key", "value");
        await Poll.UntilAsync("the backup", ProcessCluster.Patience, async () =>
            (await _http.GetStringAsync(servers[0].ClientUrl + "/metrics")).Contains("\nnetcd_backup_revision 2"));
        await Task.WhenAll(servers.Select(static server => server.KillAsync()));

        foreach (EtcdProcess server in servers)
        {
            Directory.Delete(server.DataDirectory, recursive: true);
            IOException refusal = await Assert.ThrowsAsync<IOException>(() => server.RestartAsync());
            string command = refusal.Message.Split("run `etcdutl ")[1].Split('`')[0];
            CommandResult restored = OwnUtl.Run(command.Replace("'", "").Split(' '));
            Assert.True(restored.ExitCode == 0, restored.StderrText);
        }

        await Task.WhenAll(servers.Select(static server => server.RestartAsync()));
        Assert.Contains("value", Ctl(servers[1], "get", "key"));
    }

    [ExtendedFact]
    public async Task A_removed_member_beside_the_backup_of_its_running_cluster_is_not_told_to_restore_it()
    {
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(new()
        {
            Kinds = [.. Enumerable.Repeat(NetcdServer.Tools, 3)],
            Arguments = _ => ["--backup-to", _files["backup"], "--strict-reconfig-check=false"],
        });
        (EtcdProcess kept, ClusterMember lost) = (cluster.Members[0].Process, cluster.Members[2]);
        Ctl(kept, "put", "key", "value");
        await Poll.UntilAsync("the backup", ProcessCluster.Patience, async () =>
            (await _http.GetStringAsync(lost.Process.ClientUrl + "/metrics")).Contains("\nnetcd_backup_revision 2"));
        await lost.Process.TerminateAsync();
        Ctl(kept, "member", "remove", $"{lost.Id:x}");
        Ctl(cluster.Members[1].Process, "get", "key");
        Directory.Delete(lost.Process.DataDirectory, recursive: true);

        IOException refusal = await Assert.ThrowsAsync<IOException>(() => lost.Process.RestartAsync());

        Assert.Contains("etcdctl member replace", refusal.Message);
        Assert.DoesNotContain("etcdutl restore", refusal.Message);
    }

    [ExtendedTheory]
    [InlineData(1)]
    [InlineData(2)]
    public async Task Upstream_etcd_agrees_with_the_members_that_were_restored_before_it(int early)
    {
        await using ProcessCluster cluster =
            await ProcessCluster.StartAsync(
                new() { Kinds = [.. Enumerable.Repeat(NetcdServer.Tools, 3)], EmulatedVersion = "3.5" });
        EtcdProcess[] servers = [.. cluster.Members.Select(static member => member.Process)];
        Ctl(servers[0], "put", "key", "value");
        Ctl(servers[0], "snapshot", "save", _files["saved"]);
        string initial = string.Join(',', cluster.Members.Select(static m => $"{m.Name}={m.Process.PeerUrl}"));
        await Task.WhenAll(servers.Select(static server => server.KillAsync()));
        foreach (ClusterMember member in cluster.Members)
        {
            Restore(member.Process, _files["saved"], $"--name={member.Name}", $"--initial-cluster={initial}");
        }

        Toolset upstream = RealEtcd.V35;
        await Task.WhenAll(cluster.Members.Take(2).Select((m, i) => m.RestartAsync(i < early ? null : upstream)));
        await cluster.Members[2].RestartAsync(upstream);
        Ctl(servers[2], "put", "key", "new");
        await servers[0].TerminateAsync();
        await cluster.Members[0].RestartAsync(upstream);

        long revision = (await cluster.EqualAsync()).Header.Revision;
        Assert.True(early == 1 ? revision == 1_000_000_003 : revision > 1_000_000_000_000, $"{revision}");
    }

    private static Task<EtcdProcess> StartAsync(params string[] flags) =>
        EtcdProcess.StartAsync(NetcdServer.Path, new() { Name = "default", Arguments = flags });

    private static string Ctl(EtcdProcess server, params string[] words)
    {
        CommandResult result = OwnCtl.RunHere([.. words, "--command-timeout=60s"], null, server.Endpoint, "3");
        Assert.True(result.ExitCode == 0, result.StderrText);
        return result.StdoutText;
    }

    private void Restore(EtcdProcess server, string file, params string[] flags)
    {
        Directory.Move(server.DataDirectory, _files[Path.Exists(_files["old"]) ? Path.GetRandomFileName() : "old"]);
        CommandResult result = OwnUtl.Run([
            "snapshot", "restore", file, "--data-dir", server.DataDirectory,
            $"--initial-advertise-peer-urls={server.PeerUrl}", .. flags,
        ]);
        Assert.True(result.ExitCode == 0, result.StderrText);
    }

    private Task RestoreAsync(EtcdProcess server, string file, params string[] flags)
    {
        Restore(server, file, [$"--initial-cluster=default={server.PeerUrl}", .. flags]);
        return server.RestartAsync();
    }

    private async Task<JsonNode?> CallAsync(EtcdProcess server, string method, object request)
    {
        using HttpResponseMessage response = await _http.PostAsJsonAsync($"{server.ClientUrl}/v3/{method}", request);
        return response.IsSuccessStatusCode ? JsonNode.Parse(await response.Content.ReadAsStringAsync()) : null;
    }
}
