using System.Diagnostics;
using Netcd.Client;

namespace Netcd.Interop.Tests.Failover;

/// <summary>Three members with a root password, and the ways to make the first of them sick.</summary>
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

    public static async Task<SickCluster> StartAsync(bool victimLeads = false, params string[] flags)
    {
        ProcessCluster processes = await ProcessCluster.StartAsync(new ClusterOptions
        {
            Kinds = [NetcdServer.Tools, NetcdServer.Tools, NetcdServer.Tools],
            HasRelays = true,
            Arguments = _ => ["--bcrypt-cost=4", .. flags],
        });
        await processes.MoveLeaderAsync(processes.Members[victimLeads ? 0 : 1]);
        await using EtcdClient client = ClientOf(processes.Members[0], password: "");
        await client.Kv.PutAsync("marked", Marker);
        await client.Auth.AddUserAsync("root", Password);
        await client.Auth.GrantRoleAsync("root", "root");
        await client.Auth.EnableAsync();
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

    public Task CutOffAsync()
    {
        Processes.Network.Isolate(Victim.Name);
        return Task.CompletedTask;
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

    public void DeleteDirectory() => Directory.Delete(Victim.Process.DataDirectory, recursive: true);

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
