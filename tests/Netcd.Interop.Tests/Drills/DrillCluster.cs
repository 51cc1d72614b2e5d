using System.Text.RegularExpressions;
using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.Protocol.Auth;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Drills;

/// <summary>
/// The cluster that <c>etcd init</c> creates, with users and continuous backups. Each member's name is one letter, so
/// a string names several members.
/// </summary>
internal sealed class DrillCluster(string members) : IAsyncDisposable
{
    public static readonly TimeSpan Timeout = TimeSpan.FromSeconds(90);

    private readonly TempFolder _folder = new();
    private readonly List<(string Command, ShellJob Job)> _jobs = [];
    private readonly Dictionary<char, ShellJob> _servers = [];
    private readonly Dictionary<char, int[]> _ports = members.ToDictionary(m => m, m => FreePorts.Take(4, HostOf(m)));

    public string Members => members;

    /// <summary>The commands so far, each with the end of its output.</summary>
    public string Transcript => string.Concat(_jobs.Select(static entry =>
        $"\n$ {entry.Command}\n" + string.Join('\n', entry.Job.Text.Split('\n')
            .Where(static line => !line.Contains("\"level\":\"info\"", StringComparison.Ordinal)).TakeLast(6))));

    /// <summary>The latest process of a member.</summary>
    public ShellJob this[char member] => _servers[member];

    public string ClientUrl(char member) => UrlOf(member, 0);

    public string PeerUrl(char member) => UrlOf(member, 1);

    /// <summary>Returns the URL of one of a member's four ports, of which the last two are unused.</summary>
    public string UrlOf(char member, int port) => $"https://{HostOf(member)}:{_ports[member][port]}";

    public string PathOf(string file) => _folder[file];

    public EtcdClientOptions OptionsOf(string user, string at) => new()
    {
        Endpoints = [.. at.Select(ClientUrl)],
        RequestTimeout = Timeout,
        Tls = new EtcdTlsOptions
        {
            CaFile = PathOf($"out/clients/{user}/ca.crt"),
            CertFile = PathOf($"out/clients/{user}/client.crt"),
            KeyFile = PathOf($"out/clients/{user}/client.key"),
        },
    };

    /// <summary>Creates and starts the cluster. <c>MEMBER</c> in a setting is replaced by the member's name.</summary>
    public async Task CreateAsync(string[] settings)
    {
        string addresses = string.Join(' ', members.Select(static m => $"{m}={HostOf(m)}"));
        await RunAsync($"etcd init --dir out --user app --client ops {addresses}");
        await RunAsync("mkdir volume && ln -s volume mount && echo 'prefix /app/ keys=100000' > quotas");
        foreach (string file in members.Select(ConfigOf).Concat(
            Directory.GetFiles(PathOf("out"), "etcdctl.env", SearchOption.AllDirectories)))
        {
            await File.WriteAllTextAsync(file, Regex.Replace(
                await File.ReadAllTextAsync(file),
                @"https://127\.0\.0\.(\d):(2379|2380)\b",
                url => UrlOf(members[url.Groups[1].Value[0] - '1'], url.Groups[2].Value == "2379" ? 0 : 1)));
        }

        Configure(members, ["backup-to: mount/backups", "backup-interval: 1s", "bcrypt-cost: 4", .. settings]);
        await RestartAsync(members);
        await Task.WhenAll(members.Select(member => this[member].LineAsync("ready to serve client requests")));
        await using var root = new EtcdClient(OptionsOf("root", "a"));
        await root.Auth.AddUserAsync("root", "p");
        await root.Auth.AddUserAsync("app", null);
        await root.Auth.AddRoleAsync("app");
        await root.Auth.GrantPermissionAsync("app", Permission.Types.Type.Readwrite, KeyRange.Prefix("/app/"));
        await root.Auth.GrantRoleAsync("app", "app");
        await root.Auth.GrantRoleAsync("root", "root");
        await root.Auth.EnableAsync();
    }

    /// <summary>Sets keys in configuration files. An entry without a value removes its key.</summary>
    public void Configure(string of, params string[] entries)
    {
        foreach (char member in of)
        {
            File.WriteAllLines(ConfigOf(member),
            [
                .. File.ReadAllLines(ConfigOf(member))
                    .Where(line => !entries.Any(entry => entry.Split(':')[0] == line.Split(':')[0])),
                .. entries.Where(static entry => entry.Contains(':')).Select(e => e.Replace("MEMBER", $"{member}")),
            ]);
        }
    }

    public Task KillAsync(string of) => Task.WhenAll(of.Where(_servers.ContainsKey).Select(m => this[m].KillAsync()));

    /// <summary>Kills members and starts them again, without waiting until they serve.</summary>
    public async Task RestartAsync(string of, string variables = "")
    {
        await KillAsync(of);
        foreach (char member in of)
        {
            _servers[member] = Start($"{variables} exec etcd --config-file out/{member}/etcd.conf.yml");
        }
    }

    /// <summary>Starts a command in the environment of the administrator.</summary>
    public ShellJob Start(string command)
    {
        const string Profile = "[ ! -d out ] || . out/clients/root/etcdctl.env\n"
            + "export ETCDCTL_COMMAND_TIMEOUT=20s ETCDCTL_DIAL_TIMEOUT=20s\n";
        _jobs.Add((command, new ShellJob(_folder.Path, Profile + command)));
        return _jobs[^1].Job;
    }

    /// <summary>Runs a command that must succeed, and returns its output.</summary>
    public async Task<string> RunAsync(string command)
    {
        ShellJob job = Start(command);
        Assert.True(await job.ExitAsync() == 0, $"{command}: {job.Text}");
        return job.Text;
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_jobs.Select(static entry => entry.Job.DisposeAsync().AsTask()));
        _folder.Dispose();
    }

    private static string HostOf(char member) => $"127.0.0.{member - 'a' + 1}";

    private string ConfigOf(char member) => PathOf($"out/{member}/etcd.conf.yml");
}
