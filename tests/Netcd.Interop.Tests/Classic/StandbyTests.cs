using System.Globalization;
using System.Text.Json;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Classic;

/// <summary>Clusters that choose their own size, as etcd 0.4 did.</summary>
public sealed class StandbyTests
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    [ExtendedFact]
    public async Task A_fourth_server_stands_by_until_a_member_is_gone_and_a_removed_member_stands_by_in_its_place()
    {
        using var call = new V2Call();
        var servers = new List<EtcdProcess> { await StartAsync("a", "-maxsize=3", "-cluster-sync-interval=1", "-cluster-remove-delay=2") };
        try
        {
            string[] join = ["-peers=" + servers[0].PeerUrl["http://".Length..]];
            Assert.Equal((200, """{"activeSize":3,"removeDelay":2,"syncInterval":1}""" + "\n"), await ConfigAsync(servers[0], call, """{"activeSize":3,"removeDelay":2,"syncInterval":1}"""));
            servers.Add(await StartAsync("b", join));
            await MachinesAsync(servers, call, "a", "b");
            servers.Add(await StartAsync("c", join));
            await MachinesAsync(servers, call, "a", "b", "c");
            servers.Add(await StartAsync("d", join));
            await call.SetAsync(servers[0], "key", "1");
            await StandsByAsync(servers[3], call, servers);

            // It stays a standby over a restart, and takes the place of a member that died.
            await servers[3].RestartAsync();
            await StandsByAsync(servers[3], call, servers);
            await servers[1].KillAsync();
            await MachinesAsync(servers, call, "a", "c", "d");
            await Poll.UntilAsync("the new member serves", Patience, async () => await TryGetAsync(call, servers[3].ClientUrl + "/v2/keys/key") is (200, _));

            // A member that is removed comes back by itself, because there is room again.
            // It is refused as long as the newest member is not connected for long.
            await ChangeAsync(servers, call, "DELETE", "machines/c");
            await servers[2].Log.LineAsync("standing by").WaitAsync(Patience);
            await MachinesAsync(servers, call, "a", "c", "d");
            await Poll.UntilAsync("the member is back", Patience, async () => await TryGetAsync(call, servers[2].ClientUrl + "/v2/keys/key") is (200, _));
        }
        finally
        {
            await Task.WhenAll(servers.Select(static server => server.DisposeAsync().AsTask()));
        }
    }

    [ExtendedFact]
    public async Task A_member_that_was_removed_while_it_was_down_comes_back_as_a_standby()
    {
        using var call = new V2Call();
        var servers = new List<EtcdProcess> { await StartAsync("a", "-maxsize=3", "-cluster-sync-interval=1") };
        try
        {
            string[] join = ["-peers=" + servers[0].PeerUrl["http://".Length..]];
            servers.Add(await StartAsync("b", join));
            servers.Add(await StartAsync("c", join));
            await MachinesAsync(servers, call, "a", "b", "c");
            await servers[2].KillAsync();
            await ChangeAsync(servers, call, "DELETE", "machines/c");

            // It learns of its removal before it serves anybody, stands by, and joins because there is room.
            Task restart = servers[2].RestartAsync();
            await MachinesAsync(servers, call, "a", "b", "c");
            await restart;
        }
        finally
        {
            await Task.WhenAll(servers.Select(static server => server.DisposeAsync().AsTask()));
        }
    }

    [ExtendedFact]
    public async Task The_configuration_has_least_values_and_followers_send_changes_to_the_leader()
    {
        using var call = new V2Call();
        await using EtcdProcess first = await StartAsync("a", "-maxsize=5");
        await using EtcdProcess second = await StartAsync("b", "-peers=" + first.PeerUrl["http://".Length..]);
        await Poll.UntilAsync("the flags' size", Patience, async () => (await ConfigAsync(first, call)).Body.Contains("\"activeSize\":5", StringComparison.Ordinal));
        Assert.Equal((200, """{"activeSize":3,"removeDelay":2,"syncInterval":1}""" + "\n"), await ConfigAsync(first, call, """{"activeSize":1,"removeDelay":0.5,"syncInterval":0}"""));
        Assert.Equal(500, (await ConfigAsync(first, call, "{")).Status);
        Assert.Equal(307, (await ConfigAsync(second, call, """{"activeSize":4}""")).Status);
        Assert.Equal((404, "404 page not found\n"), await call.SendAsync("DELETE", first.PeerUrl + "/v2/admin/machines/nobody"));
        Assert.Equal((200, "null\n"), await call.SendAsync("GET", first.PeerUrl + "/v2/admin/machines/nobody"));
        string moved = string.Create(CultureInfo.InvariantCulture, $"http://127.0.0.1:{FreePorts.Take(1, "127.0.0.1")[0]}");
        await second.TerminateAsync();
        await second.RestartAsync(arguments: ["-peers=" + first.PeerUrl["http://".Length..], "--listen-peer-urls", moved, "--initial-advertise-peer-urls", moved]);
        await Poll.UntilAsync("the new address", Patience, async () => (await call.SendAsync("GET", first.PeerUrl + "/v2/admin/machines/b")).Body.Contains(moved, StringComparison.Ordinal));
        await call.SetAsync(second, "key", "1");
        Assert.Contains("\"state\":\"leader\"", (await call.SendAsync("GET", first.PeerUrl + "/v2/admin/machines/a")).Body, StringComparison.Ordinal);
    }

    [ExtendedFact]
    public async Task The_leader_sends_followers_away_when_the_size_is_lowered_and_takes_them_back_when_it_is_raised()
    {
        using var call = new V2Call();
        var servers = new List<EtcdProcess> { await StartAsync("a", "-maxsize=4", "-cluster-sync-interval=1") };
        try
        {
            string[] join = ["-peers=" + servers[0].PeerUrl["http://".Length..]];
            servers.AddRange(await Task.WhenAll(StartAsync("b", join), StartAsync("c", join), StartAsync("d", join)));
            await MachinesAsync(servers, call, "a", "b", "c", "d");
            await ChangeAsync(servers, call, "PUT", "config", """{"activeSize":3}""");
            Task<string> removal =
                Task.WhenAny(servers.Select(static server => server.Log.LineAsync("removed a member"))).Unwrap();
            Assert.Contains("the cluster has more members than its active size", await removal.WaitAsync(Patience), StringComparison.Ordinal);
            string[] names = (await LeaderAsync(servers, call)).Members;
            Assert.Equal(3, names.Length);
            int sent = servers.FindIndex(server => !names.Contains(NameOf(servers, server)));
            await Poll.UntilAsync("it stands by", Patience, async () => await TryGetAsync(call, servers[sent].PeerUrl + "/members") is (404, _));

            await ChangeAsync(servers, call, "PUT", "config", """{"activeSize":4}""");
            await MachinesAsync(servers, call, "a", "b", "c", "d");
        }
        finally
        {
            await Task.WhenAll(servers.Select(static server => server.DisposeAsync().AsTask()));
        }
    }

    private static string NameOf(List<EtcdProcess> servers, EtcdProcess server) => ((char)('a' + servers.IndexOf(server))).ToString();

    /// <summary>Finds the current leader. A machine that stalls for a second can cause an election.</summary>
    private static Task<Leader> LeaderAsync(List<EtcdProcess> servers, V2Call call) =>
        Poll.UntilAsync("a server is the leader", Patience, async () =>
        {
            foreach (EtcdProcess server in servers)
            {
                if (await TryGetAsync(call, server.PeerUrl + "/v2/admin/machines") is not (200, string body))
                {
                    continue;
                }

                JsonElement[] members = [.. JsonElement.Parse(body).EnumerateArray()];
                if (members.Any(m => Text(m, "state") == "leader" && Text(m, "peerURL") == server.PeerUrl))
                {
                    return new Leader(server, [.. members.Select(static m => Text(m, "name"))]);
                }
            }

            return null;
        });

    private static string Text(JsonElement member, string field) => member.GetProperty(field).GetString()!;

    /// <summary>Repeats an admin request until the leader accepts it.</summary>
    private static async Task ChangeAsync(
        List<EtcdProcess> servers, V2Call call, string method, string path, string? json = null)
    {
        (int Status, string Body) response = default;
        try
        {
            await Poll.UntilAsync($"{method} {path} succeeds", Patience, async () =>
            {
                Leader leader = await LeaderAsync(servers, call);
                response = await call.SendAsync(method, $"{leader.Server.PeerUrl}/v2/admin/{path}", json);
                return response.Status == 200;
            });
        }
        catch (TimeoutException e)
        {
            string logs = string.Join("\n\n", servers.Select(static server => server.Log.Tail()));
            Assert.Fail($"{e.Message}The last response was {response}.\n{logs}");
        }
    }

    /// <summary>Without fast failover, a busy machine rarely changes the leader between two steps of a test.</summary>
    private static Task<EtcdProcess> StartAsync(string name, params string[] arguments) =>
        EtcdProcess.StartAsync(NetcdServer.Path, new EtcdOptions
        {
            Name = name,
            InitialCluster = "",
            Arguments = arguments,
            Environment = new Dictionary<string, string> { ["ETCD_FAST_FAILOVER"] = "false" },
        });

    private static Task<(int Status, string Body)> ConfigAsync(EtcdProcess server, V2Call call, string? json = null) =>
        call.SendAsync(json is null ? "GET" : "PUT", server.PeerUrl + "/v2/admin/config", json);

    private static async Task StandsByAsync(EtcdProcess standby, V2Call call, List<EtcdProcess> servers)
    {
        Assert.Equal((404, "404 page not found\n"), await call.SendAsync("GET", standby.PeerUrl + "/members"));
        using var http = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false });
        await Poll.UntilAsync("the standby redirects to the leader", Patience, async () =>
        {
            const string Target = "/v2/keys/key?quorum=true";
            using HttpResponseMessage answer = await http.GetAsync(new Uri(standby.ClientUrl + Target));
            string expected = (await LeaderAsync(servers, call)).Server.ClientUrl + Target;
            return (int)answer.StatusCode == 307 && answer.Headers.Location!.OriginalString == expected;
        });
    }

    private static Task MachinesAsync(List<EtcdProcess> servers, V2Call call, params string[] names) =>
        Poll.UntilAsync("the members are " + string.Join(' ', names), Patience, async () => (await LeaderAsync(servers, call)).Members.SequenceEqual(names));

    private static async Task<(int Status, string Body)?> TryGetAsync(V2Call call, string url)
    {
        try
        {
            return await call.SendAsync("GET", url);
        }
        catch (HttpRequestException)
        {
            return null; // Its ports are closed while it changes its role.
        }
    }

    private sealed record Leader(EtcdProcess Server, string[] Members);
}
