using System.Diagnostics;
using System.Net;
using Netcd.Processes;
using Netcd.Protocol.Rpc;
using Netcd.Rpc.Client;
using Netcd.TestSupport;

namespace Netcd.Bench;

/// <summary>A server process on free ports with an empty data directory.</summary>
internal sealed class ServerUnderTest : IAsyncDisposable
{
    private static readonly TimeSpan StartLimit = TimeSpan.FromMinutes(15);

    private readonly string _program;
    private readonly string[] _flags;
    private readonly TempFolder _folder = new();
    private readonly int[] _ports;
    private Process? _process;

    private ServerUnderTest(string program, int[] ports, string[] flags)
    {
        _ports = ports;
        _program = program;
        _flags = flags;
    }

    /// <summary>End point for clients.</summary>
    public IPEndPoint EndPoint => new(IPAddress.Loopback, _ports[0]);

    /// <summary>How long the last start took until the health page answered.</summary>
    public TimeSpan StartTime { get; private set; }

    /// <summary>What the process has used since its last start.</summary>
    public ProcessCost Cost => new(_process!.Id);

    /// <summary>Path of the database file.</summary>
    public string Database => _folder["data/member/snap/db"];

    private string Peer => $"http://127.0.0.1:{_ports[1]}";

    private string[] Identity =>
    [
        "--name", "bench", "--data-dir", _folder["data"],
        "--initial-advertise-peer-urls", Peer, "--initial-cluster", $"bench={Peer}",
    ];

    /// <summary>Starts a server and waits until it is healthy.</summary>
    public static Task<ServerUnderTest> StartAsync(string program, params string[] flags) => StartAsync(new ServerUnderTest(program, FreePorts.Take(2), flags));

    /// <summary>Starts a server on restored data and waits until it is healthy.</summary>
    /// <param name="program">The server.</param>
    /// <param name="restore">Restores with the flags that name the member and its data directory.</param>
    /// <param name="flags">Further flags of the server.</param>
    public static Task<ServerUnderTest> RestoreAsync(
        string program, Func<string[], Task> restore, params string[] flags) =>
        StartAsync(new ServerUnderTest(program, FreePorts.Take(2), flags), restore);

    /// <summary>Starts a learner beside this server and waits until it has caught up.</summary>
    public async Task<ServerUnderTest> AddLearnerAsync()
    {
        int[] ports = FreePorts.Take(2);
        string peer = $"http://127.0.0.1:{ports[1]}";
        using var channel = new RpcChannel(EndPoint);
        await channel.UnaryAsync("/etcdserverpb.Cluster/MemberAdd", new MemberAddRequest { PeerURLs = { peer }, IsLearner = true }, MemberAddResponse.Parser);
        string[] flags = [.. _flags, "--name", "learner", "--initial-cluster-state", "existing", "--initial-cluster", $"bench=http://127.0.0.1:{_ports[1]},learner={peer}"];
        return await StartAsync(new ServerUnderTest(_program, ports, flags));
    }

    /// <summary>Makes this server the whole cluster again.</summary>
    public async Task RemoveLearnersAsync()
    {
        using var channel = new RpcChannel(EndPoint);
        MemberListResponse list = await channel.UnaryAsync("/etcdserverpb.Cluster/MemberList", new MemberListRequest(), MemberListResponse.Parser);
        foreach (Member learner in list.Members.Where(static member => member.IsLearner))
        {
            await channel.UnaryAsync("/etcdserverpb.Cluster/MemberRemove", new MemberRemoveRequest { ID = learner.ID }, MemberRemoveResponse.Parser);
        }
    }

    /// <summary>Kills the process, if it runs.</summary>
    public async Task KillAsync()
    {
        AppDomain.CurrentDomain.ProcessExit -= KillAtExit;
        if (Interlocked.Exchange(ref _process, null) is { } process)
        {
            process.Kill();
            await process.WaitForExitAsync();
            process.Dispose();
        }
    }

    /// <summary>Kills the process and starts it on the same directory.</summary>
    public async Task RestartAsync()
    {
        await KillAsync();
        await LaunchAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _folder.Dispose();
    }

    private static async Task<ServerUnderTest> StartAsync(ServerUnderTest server, Func<string[], Task>? restore = null)
    {
        try
        {
            await (restore?.Invoke(server.Identity) ?? Task.CompletedTask);
            await server.LaunchAsync();
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    private async Task LaunchAsync()
    {
        string client = $"http://127.0.0.1:{_ports[0]}";
        long started = Stopwatch.GetTimestamp();
        Process process = _process = Process.Start(new ProcessStartInfo(
            _program,
            [
                .. Identity, "--logger", "zap", "--log-level", "error", "--quota-backend-bytes", "8589934592",
                "--listen-client-urls", client, "--advertise-client-urls", client, "--listen-peer-urls", Peer,
                .. _flags,
            ]))!;
        AppDomain.CurrentDomain.ProcessExit += KillAtExit;
        using var http = new HttpClient { Timeout = TimeSpan.FromSeconds(1) };
        while (!await IsHealthyAsync(http, client))
        {
            if (process.HasExited)
            {
                throw new InvalidOperationException($"{_program} ended with code {process.ExitCode}");
            }

            if (Stopwatch.GetElapsedTime(started) > StartLimit)
            {
                throw new TimeoutException($"{_program} was not healthy within {StartLimit}");
            }

            await Task.Delay(Stopwatch.GetElapsedTime(started).TotalSeconds < 0.5 ? 2 : 25);
        }

        StartTime = Stopwatch.GetElapsedTime(started);
    }

    private static async Task<bool> IsHealthyAsync(HttpClient http, string url)
    {
        try
        {
            using HttpResponseMessage response = await http.GetAsync(url + "/health");
            return response.IsSuccessStatusCode;
        }
        catch (Exception e) when (e is HttpRequestException or TaskCanceledException)
        {
            return false;
        }
    }

    private void KillAtExit(object? sender, EventArgs e) => _process?.Kill();
}
