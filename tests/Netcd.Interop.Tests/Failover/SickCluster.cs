using System.Diagnostics;
using Netcd.Client;

namespace Netcd.Interop.Tests.Failover;

/// <summary>A cluster, and the ways to make its first member sick or to leave it without a leader.</summary>
internal sealed class SickCluster : IAsyncDisposable
{
    public const string Password = "secret";

    private const string Marker = "the right value";

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private readonly List<Task> _starts = [];
    private Process? _tracer;

    private SickCluster(ProcessCluster processes) => Processes = processes;

    public ProcessCluster Processes { get; }

    /// <summary>The first endpoint, which the JSON client tries first.</summary>
    public ClusterMember Victim => Processes.Members[0];

    public string[] Urls => [.. Processes.Members.Select(static member => member.Process.ClientUrl)];

    private string Database => Victim.Process.DataDirectory + "/member/snap/db";

    /// <summary>Starts three members of netcd with a root password.</summary>
    public static async Task<SickCluster> StartAsync()
    {
        SickCluster cluster = await StartAsync(NetcdServer.Tools, members: 3, victimLeads: false);
        await using EtcdClient client = ClientOf(cluster.Victim, password: "");
        await client.Auth.AddUserAsync("root", Password);
        await client.Auth.GrantRoleAsync("root", "root");
        await client.Auth.EnableAsync();
        return cluster;
    }

    /// <summary>Starts a cluster without authentication.</summary>
    public static async Task<SickCluster> StartAsync(Toolset kind, int members, bool victimLeads)
    {
        ProcessCluster processes = await ProcessCluster.StartAsync(new ClusterOptions
        {
            Kinds = [.. Enumerable.Repeat(kind, members)],
            HasRelays = true,
            Arguments = static _ => ["--bcrypt-cost=4"],
        });
        await processes.MoveLeaderAsync(processes.Members[victimLeads ? 0 : 1]);
        await using EtcdClient client = ClientOf(processes.Members[0], password: "");
        await client.Kv.PutAsync("marked", Marker);
        return new(processes);
    }

    public static EtcdClient ClientOf(ClusterMember member, string password = Password) => new(new EtcdClientOptions
    {
        Endpoints = [member.Process.ClientUrl],
        RequestTimeout = ProcessCluster.Patience,
        User = password.Length == 0 ? "" : "root",
        Password = password,
    });

    /// <summary>Waits until a page of the victim contains a text.</summary>
    public Task ShowsAsync(string path, string text) =>
        Poll.UntilAsync($"\"{text}\" at {path}", ProcessCluster.Patience, async () =>
        {
            try
            {
                using HttpResponseMessage response = await _http.GetAsync(Victim.Process.ClientUrl + path);
                return (await response.Content.ReadAsStringAsync()).Contains(text);
            }
            catch (HttpRequestException)
            {
                return false;
            }
        });

    /// <summary>Cuts the first members off from all their peers for a while. Their clients still reach them.</summary>
    public async Task CutOffAsync(int members, int seconds)
    {
        Processes.Members.Take(members).ToList().ForEach(member => Processes.Network.Isolate(member.Name));
        await Task.Delay(TimeSpan.FromSeconds(seconds));
        Processes.Network.Heal();
    }

    /// <summary>Restarts the members one after another, the victim last.</summary>
    public async Task RestartEachAsync(int pauseSeconds)
    {
        foreach (ClusterMember member in Processes.Members.Reverse())
        {
            await member.Process.TerminateAsync();
            await member.RestartAsync();
            await Processes.HealthyAsync();
            await Task.Delay(TimeSpan.FromSeconds(pauseSeconds));
        }
    }

    /// <summary>Stops the victim, changes its files and starts it, without waiting for it to become ready.</summary>
    public async Task RestartAsync(Action change, params string[] flags)
    {
        await Victim.Process.TerminateAsync();
        change();
        _starts.Add(Victim.Process.RestartAsync(arguments: ["--bcrypt-cost=4", "--logger=zap", .. flags]));
    }

    /// <summary>Restarts the victim without its peers, so that it stays in the status with which it starts.</summary>
    public Task RestartAloneAsync(Action change, params string[] flags) => RestartAsync(
        () =>
        {
            Processes.Network.Isolate(Victim.Name);
            change();
        },
        flags);

    /// <summary>Moves the directory first, because a running member can create files during the deletion.</summary>
    public void DeleteDirectory()
    {
        string moved = Victim.Process.DataDirectory + ".deleted";
        Directory.Move(Victim.Process.DataDirectory, moved);
        Directory.Delete(moved, recursive: true);
    }

    public void DestroyDatabase() => File.WriteAllBytes(Database, [.. Enumerable.Repeat((byte)'x', 1 << 16)]);

    public void DamageValue()
    {
        byte[] content = File.ReadAllBytes(Database);
        for (int at; (at = content.AsSpan().IndexOf(System.Text.Encoding.UTF8.GetBytes(Marker))) >= 0;)
        {
            "the wrong"u8.CopyTo(content.AsSpan(at));
        }

        File.WriteAllBytes(Database, content);
    }

    /// <summary>Changes a value without leaving damage, because etcd's defragmentation drops the checksums.</summary>
    public void FalsifyValue(bool staysOut)
    {
        string directory = Victim.Process.DataDirectory;
        DamageValue();
        CommandResult done = ProcessRunner.Run(RealEtcd.V35.Etcdutl!, ["defrag", "--data-dir", directory], Ctl.Timeout);
        Assert.True(done.ExitCode == 0, done.StderrText);
        File.Delete(directory + "/member/key-index");
        if (staysOut)
        {
            File.WriteAllText(directory + "/member/divergence-repair", $"{DateTimeOffset.UtcNow:O}");
        }
    }

    /// <summary>Makes every sync of the victim hang.</summary>
    public async Task HangDiskAsync()
    {
        string[] arguments =
        [
            "-f", "-p", $"{Victim.Process.ProcessId}", "-o", "/dev/null", "-qq", "-e", "trace=fsync,fdatasync",
            "-e", "inject=fsync,fdatasync:delay_enter=600s",
        ];
        _tracer = Process.Start("strace", arguments);
        await ShowsAsync("/readyz/disk", "not completing writes");
    }

    public async ValueTask DisposeAsync()
    {
        _tracer?.Kill();
        _tracer?.Dispose();
        _http.Dispose();
        await Processes.DisposeAsync();
        await Task.WhenAll(_starts).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
