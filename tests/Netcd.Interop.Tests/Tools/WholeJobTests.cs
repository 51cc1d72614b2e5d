using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.Interop.Tests.Support;
using Netcd.Protocol.Rpc;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Tools;

/// <summary>Commands exit with status 0 only if they did all that was asked.</summary>
public sealed class WholeJobTests : IAsyncLifetime
{
    private EtcdProcess _server = null!;
    private EtcdClient _client = null!;

    public async Task InitializeAsync()
    {
        _server = await EtcdProcess.StartAsync(NetcdServer.Path);
        _client = new EtcdClient(new EtcdClientOptions { Endpoints = [_server.Endpoint] });
    }

    public async Task DisposeAsync()
    {
        await _client.DisposeAsync();
        await _server.DisposeAsync();
    }

    [ExtendedFact]
    public async Task Undelete_restores_every_key_and_history_shows_every_change()
    {
        foreach (int[] part in Enumerable.Range(0, 1100).Chunk(100))
        {
            await Task.WhenAll(part.Select(i => _client.Kv.PutAsync($"app/{i}", new string('v', 16_000))));
        }

        await _client.Kv.DeleteAsync(KeyRange.Prefix("app/"));
        Assert.Equal((0, 1100), Lines("undelete", "--prefix", "app/"));
        Assert.Equal(1100, (await _client.Kv.GetAsync(KeyRange.Prefix("app/"), limit: 1)).Count);

        await Task.WhenAll(Enumerable.Range(0, 210).Select(_ => _client.Kv.PutAsync("often", "v")));
        long revision = (await _client.Kv.PutAsync("other", "v")).Header.Revision;
        Assert.Equal((0, 210), Lines("history", "often"));
        Assert.Equal(0, Lines("compaction", $"{revision}").Code);
        Assert.Equal((0, 1), Lines("history", "often"));

        // The value of a key that was deleted at the revision of the compaction is gone.
        revision = (await _client.Kv.DeleteAsync("often")).Header.Revision;
        await _client.Kv.DeleteAsync("other");
        Assert.Equal(0, Lines("compaction", $"{revision}").Code);
        Assert.Equal((1, 1), Lines("undelete", "--prefix", "o"));
    }

    [ExtendedFact]
    public async Task Undelete_does_not_revive_locks_or_expired_keys()
    {
        string[] leases = [.. Enumerable.Range(0, 2).Select(_ => Run("lease", "grant", "600").StdoutText.Split()[1])];
        string held = $"app/lock/{leases[0].TrimStart('0')}";
        Run("put", "app/alive", "v", "--lease", leases[0]);
        Run("put", held, "", "--lease", leases[0]);
        Run("put", "app/expired", "v", "--lease", leases[1]);
        Run("lease", "revoke", leases[1]);
        await _client.Kv.DeleteAsync(KeyRange.Prefix("app/"));

        CommandResult result = Run("undelete", "--prefix", "app/");

        Assert.Equal((0, "app/alive\n"), (result.ExitCode, result.StdoutText));
        Assert.Contains("Skipped app/expired", result.StderrText);
        Assert.Contains($"Skipped {held}", result.StderrText);
        Assert.Contains("app/alive", Run("lease", "timetolive", "--keys", leases[0]).StdoutText);
        Assert.Equal((1, 0), Lines("undelete", "--prefix", "app/"));
        Assert.Equal((0, 2), Lines("undelete", "--prefix", "--include-expired", "app/"));
    }

    [ExtendedFact]
    public async Task Arguments_keep_bytes_that_are_not_UTF8()
    {
        const string Script = """ "$0" --endpoints="$1" put "$(printf 'k\377')" "$(printf 'caf\351')" """;
        CommandResult put = ProcessRunner.Run("sh", ["-c", Script, OwnCtl.Path, _server.Endpoint], Ctl.Timeout);
        Assert.Equal("OK\n", put.StdoutText);
        RangeResponse found = await _client.Kv.GetAsync(KeyRange.Prefix("k"));
        Assert.Equal("6BFF636166E9", Convert.ToHexString([.. found.Kvs[0].Key, .. found.Kvs[0].Value]));
    }

    [ExtendedFact]
    public async Task Replace_does_not_remove_a_member_that_only_this_machine_cannot_reach()
    {
        int[] ports = FreePorts.Take(3, "127.0.0.1");
        string peerUrl = $"http://127.0.0.1:{ports[1]}";
        await _client.Cluster.AddAsync([peerUrl], isLearner: true);
        await using EtcdProcess hidden = await EtcdProcess.StartAsync(NetcdServer.Path, new EtcdOptions
        {
            Name = "hidden",
            Ports = (ports[0], ports[1]),
            InitialCluster = $"n0={_server.PeerUrl},hidden={peerUrl}",
            IsJoining = true,
            Arguments = [$"--advertise-client-urls=http://127.0.0.1:{ports[2]}"],
        });
        ulong id = (await _client.Cluster.ListAsync()).Members.Single(static member => member.IsLearner).ID;
        await Poll.UntilAsync("the promotion", Ctl.Timeout, () =>
            Task.FromResult(Run("member", "promote", $"{id:x}").ExitCode == 0));

        Assert.Contains("is still running", Run("member", "replace", "hidden").StderrText, StringComparison.Ordinal);
        CommandResult dry = Run("member", "replace", "hidden", "--peer-urls=http://127.0.0.1:1", "--dry-run");
        Assert.Contains("which is running", dry.StdoutText, StringComparison.Ordinal);
        Assert.Equal(2, (await _client.Cluster.ListAsync()).Members.Count);
    }

    private CommandResult Run(params string[] words) => OwnCtl.RunHere(words, null, _server.Endpoint, "3");

    private (int Code, int Lines) Lines(params string[] words)
    {
        CommandResult result = Run(words);
        return (result.ExitCode, result.StdoutText.Count(static c => c == '\n'));
    }
}
