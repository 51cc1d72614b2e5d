using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Clients;

/// <summary>Upstream's etcdctl stands for etcd's Go client, whose retries depend on how a call ends.</summary>
public sealed class PausedGoClientTests
{
    private const int Keys = 8;
    private const string Timeout = "--command-timeout=1m";

    [ExtendedFact]
    public async Task Restart_during_a_response_repeats_reads_and_resumes_watches_but_repeats_no_write()
    {
        await using EtcdProcess server = await EtcdProcess.StartAsync(NetcdServer.Path);
        var direct = new Ctl(RealEtcd.V35.Etcdctl, server.Endpoint);
        for (int i = 0; i < Keys; i++)
        {
            Assert.Equal(0, direct.Run(["put", $"jobs/{i}"], [.. Enumerable.Repeat((byte)'v', 1_000_000)]).ExitCode);
        }

        using PausingRelay writer = new(server.Endpoint), reader = new(server.Endpoint), watcher = new(server.Endpoint);
        byte[] txn = "\nput payment sent\nget jobs/ --prefix\n\n\n"u8.ToArray();
        Task<CommandResult> write = Start(writer, ctl => ctl.Run(["txn", Timeout], txn));
        Task<CommandResult> read = Start(reader, static ctl => ctl.Run("get", "jobs/", "--prefix", Timeout));
        Task<CommandResult> watch =
            Start(watcher, static ctl => ctl.RunUntilLines(["watch", "jobs/", "--prefix", "--rev=1"], 3 * Keys, null));
        await Soon.Async(Task.WhenAll(writer.Paused, reader.Paused, watcher.Paused));

        await server.TerminateAsync();
        await server.RestartAsync();
        Array.ForEach([writer, reader, watcher], static relay => relay.Resume());

        Assert.Contains("Unavailable", (await write).StderrText, StringComparison.Ordinal);
        Assert.Contains("\"Version\" : 1\n", direct.Run("get", "payment", "-w", "fields").StdoutText);
        AssertAllKeys(await read);
        AssertAllKeys(await watch);
    }

    private static void AssertAllKeys(CommandResult result) => Assert.True(
        result.StdoutText.Split('\n').Count(static line => line.StartsWith("jobs/", StringComparison.Ordinal)) == Keys,
        result.StderrText);

    private static Task<CommandResult> Start(PausingRelay relay, Func<Ctl, CommandResult> command)
    {
        Ctl ctl = new Ctl(RealEtcd.V35.Etcdctl, relay.Endpoint).With("ETCDCTL_KEEPALIVE_TIME", "10m");

        // These commands span the stop and the restart of the server.
        ctl.Limit = TimeSpan.FromMinutes(2);
        return Task.Factory.StartNew(() => command(ctl), TaskCreationOptions.LongRunning);
    }
}
