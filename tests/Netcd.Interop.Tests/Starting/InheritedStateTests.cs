using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Starting;

/// <summary>The state that a program inherits makes no more difference to netcd than to upstream etcd.</summary>
public sealed class InheritedStateTests
{
    private const int Quit = 3;
    private const int Terminate = 15;
    private const int Continue = 18;
    private const string LowLimit = "ulimit -Sn 1024; exec \"$@\"";

    [ExtendedTheory]
    [InlineData(LowLimit)]
    [InlineData("exec \"$@\" <&-")]
    [InlineData("exec \"$@\" <&- >&- 2>&-")]
    [InlineData("exec env --ignore-signal=CHLD,TERM,QUIT,USR1 \"$@\"")]
    [InlineData("exec env --block-signal \"$@\"")]
    [InlineData("exec /usr/bin/python3 -c \"$BACKGROUND_JOB\" \"$@\"")]
    [InlineData("exec env DOTNET_PROCESSOR_COUNT=256 GOMAXPROCS=16 \"$@\"")]
    public async Task Each_program_behaves_as_etcd_does(string parent)
    {
        Task<string> control = ObserveAsync(parent, RealEtcd.V35);
        string own = await ObserveAsync(parent, NetcdServer.Tools);

        Assert.Equal(await control, own);
    }

    [ExtendedFact]
    public async Task A_member_with_a_soft_limit_of_1024_keeps_5000_clients_and_logs_its_capacity()
    {
        using var files = new TempFolder();
        int[] ports = FreePorts.Take(2);
        using InheritingProcess server = await StartAsync(LowLimit, NetcdServer.Path, files, ports);
        List<Socket> clients = [];
        try
        {
            while (clients.Count < 5000)
            {
                clients.Add(new Socket(SocketType.Stream, ProtocolType.Tcp));
                await clients[^1].ConnectAsync(IPAddress.Loopback, ports[0]);
            }

            await Task.WhenAll(clients.Select(RequestVersionAsync));
        }
        finally
        {
            clients.ForEach(static client => client.Dispose());
        }

        string line = server.Output.Split('\n').Single(static line => line.Contains("max-client-connections"));
        Assert.True(JsonElement.Parse(line).GetProperty("max-client-connections").GetInt64() >= 5000, line);
    }

    [ExtendedTheory]
    [InlineData(1024, true)]
    [InlineData(8192, false)]
    public async Task Check_states_the_number_of_connections_and_warns_if_it_is_low(int hardLimit, bool warns)
    {
        using var files = new TempFolder();
        using var check = new InheritingProcess(
            $"ulimit -Sn 1024; ulimit -Hn {hardLimit}; exec \"$@\"",
            NetcdServer.Path, "check", "-w", "json", "--data-dir", files["data"]);

        Assert.Equal(0, await check.ExitAsync());
        long clients = JsonElement.Parse(check.Output).GetProperty("maxClientConnections").GetInt64();
        Assert.InRange(clients, hardLimit / 2, hardLimit);
        Assert.Equal(warns, check.Output.Contains("allows few client connections"));
    }

    [LinuxFact]
    public async Task Gomemlimit_limits_the_heap_like_a_container()
    {
        var variables = new Dictionary<string, string> { ["GOMEMLIMIT"] = "512MiB" };
        await using EtcdProcess server =
            await EtcdProcess.StartAsync(NetcdServer.Path, new EtcdOptions { Environment = variables });

        Assert.Contains($"\"heap-limit-bytes\":{384 << 20}", string.Concat(server.Log.Lines));
    }

    [LinuxFact]
    public async Task Sigquit_logs_each_loop_and_Go_variables_get_a_warning()
    {
        var variables = new Dictionary<string, string> { ["GOMAXPROCS"] = "1", ["GOMEMLIMIT"] = "1GB" };
        await using EtcdProcess server =
            await EtcdProcess.StartAsync(NetcdServer.Path, new EtcdOptions { Environment = variables });

        ProcessRunner.Run("sh", ["-c", $"kill -QUIT {server.ProcessId}"], Ctl.Timeout);

        Assert.Equal(2, await server.ExitAsync());
        Assert.Equal(
            ["apply", "backend", "raft", "wal", "watch"],
            server.Log.Messages("state of a loop").Select(static line => $"{line.GetProperty("loop")}").Order());
        Assert.Contains(
            server.Log.Messages("state of a thread"),
            static line => $"{line.GetProperty("activity")}".StartsWith("epoll_wait on", StringComparison.Ordinal));
        Assert.All(variables.Keys, name => Assert.Contains($"{name} has no effect", string.Concat(server.Log.Lines)));
    }

    /// <summary>Runs the three programs, and returns what the command of a lock has inherited.</summary>
    private static async Task<string> ObserveAsync(string parent, Toolset tools)
    {
        using var files = new TempFolder();
        int[] ports = FreePorts.Take(2);
        string endpoint = $"--endpoints=127.0.0.1:{ports[0]}";
        using (InheritingProcess server = await StartAsync(parent, tools.Etcd, files, ports))
        {
            server.Signal(Continue);
            string[] limit = File.ReadLines($"/proc/{server.Id}/limits").Single(static l => l.Contains("open files"))
                .Split(' ', StringSplitOptions.RemoveEmptyEntries);
            Assert.InRange(long.Parse(limit[4]) - long.Parse(limit[3]), 0, 1);
            await Task.WhenAll(Enumerable.Range(0, 200).Select(_ => IsHealthyAsync(ports[0])));
            Assert.InRange(Directory.GetDirectories($"/proc/{server.Id}/task").Length, 1, 99);

            // The job saves a snapshot, which gives etcdctl the time to stop it by mistake.
            string job = $"{{ ulimit -Sn; grep SigIgn /proc/self/status; }} >{files["job"]}; kill -CONT $PPID; "
                + $"{tools.Etcdctl} {endpoint} snapshot save {files["snapshot"]} && exit 7";
            await RunAsync(7, tools.Etcdctl, endpoint, "lock", "name", "--", "sh", "-c", job);
            Assert.Empty(new Ctl(tools.Etcdctl, null).Run(endpoint, "get", "--prefix", "name/").Stdout);

            server.Signal(Terminate);
            Assert.Equal(128 + Terminate, await server.ExitAsync());
        }

        Directory.Delete(files["data"], recursive: true);
        await RunAsync(0, tools.Etcdutl!, "snapshot", "restore", files["snapshot"], "--data-dir", files["data"]);
        using InheritingProcess restored = await StartAsync(parent, tools.Etcd, files, ports);
        restored.Signal(Quit);
        Assert.Equal(2, await restored.ExitAsync());
        return File.ReadAllText(files["job"]);

        async Task RunAsync(int status, params string[] command)
        {
            using var process = new InheritingProcess(parent, command);
            Assert.True(await process.ExitAsync() == status, $"{tools}: {command[0]}: {process.Output}");
        }
    }

    private static async Task<InheritingProcess> StartAsync(string parent, string etcd, TempFolder files, int[] ports)
    {
        (string client, string peer) = ($"http://127.0.0.1:{ports[0]}", $"http://127.0.0.1:{ports[1]}");
        var server = new InheritingProcess(
            parent, etcd, "--data-dir", files["data"], "--listen-client-urls", client, "--advertise-client-urls",
            client, "--listen-peer-urls", peer, "--initial-advertise-peer-urls", peer,
            $"--initial-cluster=default={peer}");
        try
        {
            await Poll.UntilAsync($"{etcd} to start", ProcessCluster.Patience, () => IsHealthyAsync(ports[0]));
            return server;
        }
        catch
        {
            server.Dispose();
            throw;
        }
    }

    private static async Task<bool> IsHealthyAsync(int port)
    {
        using var http = new HttpClient();
        try
        {
            return (await http.GetStringAsync(new Uri($"http://127.0.0.1:{port}/health"))).Contains("\"true\"");
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }

    private static async Task RequestVersionAsync(Socket client)
    {
        byte[] response = new byte[12];
        await client.SendAsync("GET /version HTTP/1.1\r\nHost: localhost\r\n\r\n"u8.ToArray());
        await new NetworkStream(client).ReadExactlyAsync(response).AsTask().WaitAsync(ProcessCluster.Patience);
        Assert.Equal("HTTP/1.1 200"u8.ToArray(), response);
    }
}
