using System.Net;
using System.Text.Json;
using System.Text.RegularExpressions;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Care;

/// <summary>Every tool for an incident gives a complete result in every deployment, or says what is missing.</summary>
public sealed class DeploymentTests
{
    private static readonly Row[] Table =
    [
        new(DeploymentKind.Plain),

        // EtcdProcess passes its usual flags beside the configuration file.
        new(DeploymentKind.Certificates) { Findings = ["a ignores FLAGS (also b and c)"] },
        new(DeploymentKind.SimpleTokens),
        new(DeploymentKind.Jwt),
        new(DeploymentKind.SeparateHttpPort),
        new(DeploymentKind.MemberDown)
        {
            State = "degraded",
            Missing = "c: connect: connection refused",
            Findings = ["c is down"],
        },
        new(DeploymentKind.MemberRestarted),
        new(DeploymentKind.MemberRunsEtcd)
        {
            Missing = "c: it runs etcd or an older release of netcd",
            Findings = ["The quota rules of c are unknown"],
        },
        new(DeploymentKind.OneClientUrl) { Findings = ["a, b and c advertise the same client URL"] },
    ];

    // Most of the time goes into waiting for the second sample of doctor, so several deployments run together.
    [ExtendedFact]
    public Task Every_tool_is_complete_or_says_what_is_missing() => Parallel.ForEachAsync(
        Table,
        new ParallelOptions { MaxDegreeOfParallelism = 3 },
        static async (row, _) =>
        {
            await using var deployment = new Deployment(row.Kind);
            try
            {
                await SetUpAsync(deployment, row);
                await Task.WhenAll(DiagnoseAsync(deployment, row), RankAsync(deployment, row), BrowseAsync(deployment));
                await ThrottleAsync(deployment, row);
            }
            catch (Exception e)
            {
                throw new InvalidOperationException($"{row.Kind}: {e.Message}", e);
            }
        });

    [ExtendedFact]
    public async Task The_peer_port_serves_operator_calls_only_to_members_and_bounds_them()
    {
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(new() { Kinds = [NetcdServer.Tools] });
        ClusterMember member = cluster.Members[0];
        string clusterId = $"{(await member.StatusAsync()).Header.ClusterId:x}", id = $"{member.Id:x}";
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        byte[] load = [0x0a, 0];

        Assert.Equal(HttpStatusCode.OK, await PostAsync(clusterId, id, load));
        Assert.Equal(HttpStatusCode.PreconditionFailed, await PostAsync("1", id, load));
        Assert.Equal(HttpStatusCode.PreconditionFailed, await PostAsync(clusterId, "1", load));
        Assert.Equal(HttpStatusCode.BadRequest, await PostAsync(clusterId, id, [0xff]));
        Assert.Equal(HttpStatusCode.RequestEntityTooLarge, await PostAsync(clusterId, id, new byte[20_000]));

        async Task<HttpStatusCode> PostAsync(string ofCluster, string from, byte[] body)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, member.Process.PeerUrl + "/members/operator")
            {
                Headers = { { "X-Etcd-Cluster-Id", ofCluster }, { "X-Server-From", from }, { "X-Raft-To", id } },
                Content = new ByteArrayContent(body),
            };
            using HttpResponseMessage response = await http.SendAsync(request);
            return response.StatusCode;
        }
    }

    // The tools wait only a few seconds for each member, which a busy machine can exceed. They say so when it happens.
    private static async Task<T> WithoutTimeoutsAsync<T>(Func<Task<T>> read, Func<T, string> textOf)
    {
        T result = default!;
        await Poll.UntilAsync("a result for which every member responded in time", ProcessCluster.Patience, async () =>
            !Regex.IsMatch(textOf(result = await read()), "no response in time|deadline exceeded|still running"));
        return result;
    }

    private static Task<CommandResult> CtlAsync(Deployment deployment, string command) =>
        WithoutTimeoutsAsync(() => deployment.CtlAsync(command), static run => run.StdoutText + run.StderrText);

    private static Task<JsonElement> ConsoleAsync(Deployment deployment, string call) =>
        WithoutTimeoutsAsync(() => deployment.ConsoleAsync(call), static response => $"{response}");

    private static async Task SetUpAsync(Deployment deployment, Row row)
    {
        await deployment.StartAsync();
        if (row.Kind == DeploymentKind.MemberRestarted)
        {
            // Whatever a member keeps from an earlier call must not get in the way after the restart.
            Assert.Equal(0, (await deployment.CtlAsync("throttle list")).ExitCode);
            await deployment.Members[2].RestartAsync();
        }
        else if (row.Kind == DeploymentKind.MemberDown)
        {
            await deployment.Members[2].KillAsync();
        }

        await Poll.UntilAsync("a write", ProcessCluster.Patience, async () =>
            (await deployment.CtlAsync("put /shop/a 1", "shop")).ExitCode == 0);
        await Poll.UntilAsync($"a {row.State} cluster", ProcessCluster.Patience, async () =>
            (await deployment.ConsoleAsync("overview")).GetProperty("state").GetString() == row.State);
    }

    private static async Task DiagnoseAsync(Deployment deployment, Row row)
    {
        CommandResult doctor = await CtlAsync(deployment, "doctor -w json");
        Assert.True(doctor.ExitCode == (row.State == "healthy" ? 0 : 1), doctor.StdoutText + doctor.StderrText);
        Check(JsonOf(doctor));
        Check(await ConsoleAsync(deployment, "overview"));

        void Check(JsonElement overview)
        {
            Assert.Equal(row.State, overview.GetProperty("state").GetString());

            // A busy machine is slow, and its disk may be small.
            Assert.Equal(row.Findings, Texts(overview.GetProperty("risks"), "title").Where(static title =>
                !Regex.IsMatch(title, "slow|nearly full|heavy load|growing|cannot reach|versions"))
                .Select(static title => Regex.Replace(title, @"--data-dir.*(?= \()", "FLAGS")));

            // The priority comes from the metrics, so it shows that they were read.
            Assert.Equal(
                ["7", "7", row.Missing is null ? "7" : ""], Texts(overview.GetProperty("members"), "leaderPriority"));
        }
    }

    private static async Task RankAsync(Deployment deployment, Row row)
    {
        string[] missing = row.Missing is null ? [] : [row.Missing];
        CommandResult clients = await CtlAsync(deployment, "top --by=user -w json");
        Assert.Equal(missing, Texts(JsonOf(clients).GetProperty("missing")));
        Assert.Equal(missing.Length, clients.ExitCode);
        Assert.Equal(missing, Texts((await ConsoleAsync(deployment, "load")).GetProperty("missing")));

        CommandResult top = await CtlAsync(deployment, "top --cluster -w json");
        JsonElement[] members = [.. JsonOf(top).EnumerateArray()];
        int complete = members.Count(static member => member.TryGetProperty("writes", out _));
        int expected = row.Kind switch { DeploymentKind.MemberDown => 2, DeploymentKind.OneClientUrl => 1, _ => 3 };
        int failed = members.Count(static member => member.GetProperty("errors").GetArrayLength() > 0);
        Assert.Equal((expected, members.Length - expected), (complete, failed));
        Assert.Equal(row.Kind == DeploymentKind.OneClientUrl, top.StderrText.Contains("the same client URL"));
        Assert.Equal(complete == 3 ? 0 : 1, top.ExitCode);
    }

    private static async Task BrowseAsync(Deployment deployment)
    {
        const string Key = "key=L3Nob3AvYQ";
        Assert.Matches(@"(?s)/shop/a\n.* 100 .* keys +prefix /shop/\n", (await deployment.CtlAsync("du")).StdoutText);
        foreach ((string call, string list) in ((string, string)[])
        [
            ("keys", "entries"), ("search?q=shop", "matches"), ($"history?{Key}", "changes"), ("export", "keys"),
            ("live", "largest"), ("largest", "quotas"),
        ])
        {
            Assert.True((await deployment.ConsoleAsync(call)).GetProperty(list).GetArrayLength() > 0, call);
        }

        Assert.Equal("MQ==", (await deployment.ConsoleAsync($"key?{Key}")).GetProperty("value").GetString());
        Assert.True((await deployment.ConsoleAsync("deleted")).GetProperty("isComplete").GetBoolean());
        Assert.NotEmpty((await deployment.ConsoleAsync("series")).GetProperty("points").EnumerateArray());
        Assert.Equal(
            deployment.HasUsers ? ["root", "shop"] : [],
            Texts((await deployment.ConsoleAsync("users")).GetProperty("users"), "name"));
    }

    private static async Task ThrottleAsync(Deployment deployment, Row row)
    {
        string client = deployment.HasUsers ? "user shop" : "address 127.0.0.1";
        CommandResult set = await CtlAsync(deployment, $"throttle set {client} --block");
        Assert.EndsWith(row.Missing is null ? " a, b, c\n" : " a, b\n", set.StdoutText);
        Assert.Equal(row.Missing is null ? 0 : 1, set.ExitCode);
        Assert.Contains(row.Missing ?? "", set.StderrText);

        CommandResult[] puts = await Task.WhenAll(deployment.Members.Take(row.Missing is null ? 3 : 2)
            .Select(member => deployment.CtlAsync("put /shop/a 2", "shop", member)));
        Assert.All(puts, static put => Assert.Contains("an operator has blocked", put.StderrText));
        Assert.Equal("No clients are throttled.\n", (await CtlAsync(deployment, $"throttle lift {client}")).StdoutText);
    }

    private static JsonElement JsonOf(CommandResult result) => result.StdoutText.Length > 0
        ? JsonSerializer.Deserialize<JsonElement>(result.StdoutText)
        : throw new InvalidDataException(result.StderrText);

    private static IEnumerable<string> Texts(JsonElement list, string? name = null) =>
        list.EnumerateArray().Select(item => $"{(name is null ? item : item.GetProperty(name))}");

    private sealed record Row(DeploymentKind Kind)
    {
        public string State { get; init; } = "healthy";

        /// <summary>What the tools say about a member that they cannot cover.</summary>
        public string? Missing { get; init; }

        /// <summary>The titles of the findings of doctor and the console.</summary>
        public string[] Findings { get; init; } = [];
    }
}
