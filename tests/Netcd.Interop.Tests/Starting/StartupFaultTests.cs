using System.Net;
using System.Net.Sockets;
using Google.Protobuf;
using Netcd.Interop.Tests.Cluster;
using Netcd.Interop.Tests.Support;
using Netcd.Protocol.Rpc;
using Netcd.Rpc.Client;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Starting;

public sealed class StartupFaultTests
{
    [ExtendedFact]
    public async Task A_copy_of_a_member_starts_only_if_that_member_does_not_respond_at_its_address()
    {
        using var copies = new TempFolder();
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(
            new ClusterOptions { Kinds = Subject.Kinds("3.5 subject subject"), EmulatedVersion = "3.5" });
        foreach (ClusterMember original in cluster.Members.Take(2))
        {
            await original.Process.TerminateAsync();
            ProcessRunner.Run("cp", ["-a", original.Process.DataDirectory, copies[original.Name]], Ctl.Timeout);
            await original.RestartAsync();

            IOException refusal = await Assert.ThrowsAsync<IOException>(() => StartAsync(copies[original.Name]));
            Assert.Contains($"is already running at {original.Process.PeerUrl}", refusal.Message);
        }

        await cluster.HealthyAsync();

        // Another member now responds at the address of the one that moves, as it would behind a stale DNS record.
        (EtcdProcess moving, EtcdProcess other) = (cluster.Members[1].Process, cluster.Members[2].Process);
        await moving.TerminateAsync();
        await other.RestartAsync(arguments: [$"--listen-peer-urls={other.PeerUrl},{moving.PeerUrl}"]);
        await using EtcdProcess moved = await StartAsync(moving.DataDirectory);

        static Task<EtcdProcess> StartAsync(string directory) =>
            EtcdProcess.StartAsync(NetcdServer.Path, new EtcdOptions { DataDirectory = directory });
    }

    [ExtendedFact]
    public async Task A_member_resumes_when_its_directory_is_back()
    {
        await using EtcdProcess server = await EtcdProcess.StartAsync(NetcdServer.Path);
        Assert.Equal(0, Run(server, "put", "k", "v").ExitCode);
        Directory.Move(server.DataDirectory, server.DataDirectory + ".moved");
        await server.Log.LineAsync("the data directory is lost").WaitAsync(ProcessCluster.Patience);
        Directory.Move(server.DataDirectory + ".moved", server.DataDirectory);

        await server.Log.LineAsync("restarting local member").WaitAsync(ProcessCluster.Patience);
        Assert.Equal("OK\nk\nv\n", Run(server, "put", "k", "w", "--prev-kv").StdoutText);
    }

    [ExtendedTheory]
    [InlineData("client")]
    [InlineData("peer")]
    public async Task Leaked_connections_leave_descriptors_for_files_and_doctor_reports_them(string port)
    {
        using var files = new TempFolder();
        string script = $"#!/bin/sh\nulimit -n 512\nexec '{NetcdServer.Path}' \"$@\"\n";
        File.WriteAllText(files["script"], script);
        ProcessRunner.Run("install", [files["script"], files["etcd"]], Ctl.Timeout);
        await using EtcdProcess server =
            await EtcdProcess.StartAsync(files["etcd"], new EtcdOptions { Arguments = ["--snapshot-count=5"] });
        using var channel = new RpcChannel(IPEndPoint.Parse(server.Endpoint), new RpcChannelOptions());
        byte[] put = new PutRequest { Key = ByteString.CopyFromUtf8("k") }.ToByteArray();
        await channel.UnaryAsync("/etcdserverpb.KV/Put", put);
        var address = IPEndPoint.Parse(new Uri(port == "peer" ? server.PeerUrl : server.ClientUrl).Authority);
        Socket[] leaked = [.. Enumerable.Range(0, 550).Select(_ => new Socket(SocketType.Stream, ProtocolType.Tcp))];
        try
        {
            foreach (Socket socket in leaked)
            {
                await socket.ConnectAsync(address);
                socket.Send("GET /version HTTP/1.1\r\nHost: localhost\r\n\r\n"u8, SocketFlags.None, out _);
            }

            await server.Log.LineAsync("refusing connections").WaitAsync(ProcessCluster.Patience);
            for (int i = 0; i < 30; i++)
            {
                await channel.UnaryAsync("/etcdserverpb.KV/Put", put);
            }

            await Poll.UntilAsync("doctor's report", ProcessCluster.Patience, () =>
                Task.FromResult(Run(server, "doctor").StdoutText.Contains("is out of file descriptors")));
        }
        finally
        {
            Array.ForEach(leaked, static socket => socket.Dispose());
        }

        await Poll.UntilAsync("a healthy member", ProcessCluster.Patience, () => Task.FromResult(
            Run(server, "doctor").StdoutText is var text && text.Contains("Healthy") && !text.Contains("descriptors")));
    }

    private static CommandResult Run(EtcdProcess server, params string[] words) =>
        OwnCtl.RunHere([.. words, "--command-timeout=20s"], null, server.Endpoint, "3");
}
