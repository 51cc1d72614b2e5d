using System.Net;
using System.Net.Http.Json;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.RegularExpressions;
using Netcd.Interop.Tests.Clients;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Care;

internal enum DeploymentKind
{
    Plain,
    Certificates,
    SimpleTokens,
    Jwt,
    SeparateHttpPort,
    MemberDown,
    MemberRestarted,
    MemberRunsEtcd,
    OneClientUrl,
}

/// <summary>The members a, b and c, set up in one of the ways in which people run them. c is the odd one.</summary>
internal sealed class Deployment(DeploymentKind kind) : IAsyncDisposable
{
    private static readonly string[] Names = ["a", "b", "c"];

    private readonly TempFolder _folder = new();
    private readonly List<EtcdProcess> _members = [];
    private readonly List<string> _consoles = [];
    private LoadBalancer? _balancer;
    private HttpClient? _http;

    public IReadOnlyList<EtcdProcess> Members => _members;

    public bool HasUsers => kind is DeploymentKind.Certificates or DeploymentKind.SimpleTokens or DeploymentKind.Jwt
        or DeploymentKind.MemberRestarted;

    public async Task StartAsync()
    {
        string own = $"127.{Random.Shared.Next(1, 255)}.{Random.Shared.Next(256)}.1";
        string[] hosts =
            kind == DeploymentKind.Certificates ? ["127.0.0.1", "127.0.0.2", "127.0.0.3"] : [own, own, own];
        int[][] ports = [.. hosts.Select(static host => FreePorts.Take(3, host))];
        await File.WriteAllTextAsync(_folder["quotas"], "prefix /shop/ keys=100");
        await File.WriteAllTextAsync(_folder["jwt"], "a secret for this test only");
        if (kind == DeploymentKind.OneClientUrl)
        {
            _balancer = await LoadBalancer.StartAsync(Front.HAProxy, [.. hosts.Select((h, i) => $"{h}:{ports[i][0]}")]);
        }
        else if (kind == DeploymentKind.Certificates)
        {
            string[] init =
                ["init", "--dir", _folder["out"], "--user", "shop", .. Names.Zip(hosts, (n, h) => $"{n}={h}")];
            Assert.Equal(0, ProcessRunner.Run(NetcdServer.Path, init, ProcessCluster.Patience).ExitCode);
        }

        string initial = string.Join(',', Names.Select((name, i) => $"{name}=http://{hosts[i]}:{ports[i][1]}"));
        for (int i = 0; i < Names.Length; i++)
        {
            bool isEtcd = i == 2 && kind == DeploymentKind.MemberRunsEtcd;
            string http = $"http://{hosts[i]}:{ports[i][2]}";
            _members.Add(EtcdProcess.Prepare(isEtcd ? RealEtcd.V35.Etcd : NetcdServer.Path, new EtcdOptions
            {
                Name = Names[i],
                Host = hosts[i],
                Ports = (ports[i][0], ports[i][1]),
                InitialCluster = initial,
                HasClientTls = kind == DeploymentKind.Certificates,
                Arguments = isEtcd ? []
                    : kind == DeploymentKind.Certificates ? ["--config-file", ConfigOf(Names[i], hosts, ports)]
                    : [.. FlagsOf(http)],
            }));
            _consoles.Add(kind == DeploymentKind.SeparateHttpPort ? http : _members[i].ClientUrl);
        }

        await Task.WhenAll(_members.Select(static member => member.RestartAsync()));
        await AddUsersAsync();
        _http = new HttpClient(HandlerOf()) { BaseAddress = new Uri(_consoles[0] + "/console/api/") };
        _http.DefaultRequestHeaders.Add("X-Netcd-Console", "1");
        if (HasUsers && kind != DeploymentKind.Certificates)
        {
            using HttpResponseMessage login =
                await _http.PostAsJsonAsync("session", new { name = "root", password = "p" });
            login.EnsureSuccessStatusCode();
        }
    }

    /// <summary>Runs etcdctl as a user, at one member or else at the endpoint that operators use.</summary>
    public Task<CommandResult> CtlAsync(string command, string user = "root", EtcdProcess? at = null)
    {
        string files = _folder[$"out/clients/{user}"];
        string[] credentials = kind == DeploymentKind.Certificates
            ? [$"--cacert={files}/ca.crt", $"--cert={files}/client.crt", $"--key={files}/client.key"]
            : HasUsers ? [$"--user={user}:p"] : [];
        string endpoint = at?.ClientUrl ?? _balancer?.Endpoint ?? _members[0].ClientUrl;
        string[] arguments =
            [$"--endpoints={endpoint}", "--command-timeout=30s", .. credentials, .. command.Split(' ')];
        return Task.Factory.StartNew(
            () => ProcessRunner.Run(NetcdServer.Tools.Etcdctl, arguments, ProcessCluster.Patience),
            CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
    }

    /// <summary>Calls the API of the console of member a as root.</summary>
    public Task<JsonElement> ConsoleAsync(string call) => _http!.GetFromJsonAsync<JsonElement>(call);

    public async ValueTask DisposeAsync()
    {
        _http?.Dispose();
        await (_balancer?.DisposeAsync() ?? default);
        await Task.WhenAll(_members.Select(static member => member.DisposeAsync().AsTask()));
        _folder.Dispose();
    }

    private IEnumerable<string> FlagsOf(string http) =>
    [
        $"--quota-file={_folder["quotas"]}", "--leader-priority=7", "--bcrypt-cost=4",
        .. kind switch
        {
            DeploymentKind.Jwt => [$"--auth-token=jwt,priv-key={_folder["jwt"]},sign-method=HS256"],
            DeploymentKind.SeparateHttpPort => [$"--listen-client-http-urls={http}"],
            DeploymentKind.OneClientUrl => [$"--advertise-client-urls=http://{_balancer!.Endpoint}"],
            _ => (string[])[],
        },
    ];

    private string ConfigOf(string name, string[] hosts, int[][] ports)
    {
        string path = _folder[$"out/{name}/etcd.conf.yml"];
        string text = File.ReadAllText(path);
        for (int i = 0; i < hosts.Length; i++)
        {
            text = Regex.Replace(
                text,
                $@"(?<={Regex.Escape(hosts[i])}:)(2379|2380)\b",
                old => $"{ports[i][old.Value == "2379" ? 0 : 1]}");
        }

        File.WriteAllText(path, $"{text}\nquota-file: {_folder["quotas"]}\nleader-priority: 7\n");
        return path;
    }

    private async Task AddUsersAsync()
    {
        string password = kind == DeploymentKind.Certificates ? " --no-password" : ":p";
        string[] commands = !HasUsers ? [] :
        [
            $"user add root{password}", $"user add shop{password}", "user grant-role root root", "role add shop",
            "role grant-permission shop --prefix readwrite /shop/", "user grant-role shop shop", "auth enable",
        ];
        foreach (string command in commands)
        {
            CommandResult result = await CtlAsync(command);
            Assert.True(result.ExitCode == 0, $"{command}: {result.StderrText}");
        }
    }

    private SocketsHttpHandler HandlerOf()
    {
        var handler = new SocketsHttpHandler { UseProxy = false, CookieContainer = new CookieContainer() };
        if (kind == DeploymentKind.Certificates)
        {
            string files = _folder["out/clients/root"];
            handler.SslOptions.ClientCertificates =
                [X509Certificate2.CreateFromPemFile($"{files}/client.crt", $"{files}/client.key")];
            handler.SslOptions.CertificateChainPolicy = new X509ChainPolicy
            {
                TrustMode = X509ChainTrustMode.CustomRootTrust,
                CustomTrustStore = { X509CertificateLoader.LoadCertificateFromFile($"{files}/ca.crt") },
                RevocationMode = X509RevocationMode.NoCheck,
            };
        }

        return handler;
    }
}
