using System.Collections.Concurrent;
using System.Net;
using System.Text.RegularExpressions;
using Google.Protobuf;
using Netcd.Client;
using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Checks;
using Netcd.Diagnosis.Risks;
using Netcd.Diagnosis.Sampling;
using Netcd.Diagnosis.Sharing;
using Netcd.Diagnosis.Sources;
using Netcd.Processes;
using Netcd.Protocol.Rpc;
using Netcd.Protocol.Sharing;
using Netcd.Rpc;
using Netcd.Testing;
using Netcd.TestSupport;

namespace Netcd.WebConsole.Tests;

/// <summary>What an operator sees when a tenant fills the database, exceeds its quota or is refused.</summary>
public sealed class IncidentTests : IDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);

    private readonly TempFolder _folder = new();
    private readonly ConcurrentQueue<string> _log = [];

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("history", "^/app/hot uses the most space$", "^etcdctl compact .* && etcdctl alarm disarm$")]
    [InlineData("keys", "^/app/ uses the most space$", "^etcdctl du$")]
    [InlineData("prefixes", "^No single prefix fills", "^etcdctl du$")]
    [InlineData("leases", "^Leases use the most space$", "^etcdctl du$")]
    public async Task The_cause_and_the_remedy_fit_what_fills_the_database(string filling, string cause, string remedy)
    {
        await using InMemoryEtcd etcd = await StartAsync(new() { QuotaBytes = 200_000 });
        await using EtcdClient client = etcd.CreateClient();
        await client.PutAsync("/blog/title", "hello");
        string value = new('x', 500);
        await Assert.ThrowsAsync<RpcException>(async () =>
        {
            for (int i = 0; ; i++)
            {
                await Task.WhenAll(Enumerable.Range(20 * i, 20).Select(n => filling switch
                {
                    "leases" => (Task)client.Leases.GrantAsync(3600),
                    "history" => client.Kv.PutAsync("/app/hot", value),
                    _ => client.Kv.PutAsync(filling == "keys" ? $"/app/{n}" : $"/app{n}/a", value),
                }));
            }
        });
        await Poll.UntilAsync("the alarm", Limit, async () =>
            (await client.Maintenance.StatusAsync()).Errors.Count > 0);

        await using var sampler = new ClusterSampler(new ClientSource(client), TimeProvider.System);
        ClusterSample sample = await sampler.LookAsync();
        OverviewAnswer overview = Overview.Of(sample, 0, await new ClusterChecks(client).RunAsync(sample, sample));

        Assert.Matches(remedy, overview.Next!.Command);
        Assert.Matches(cause, Assert.Single(overview.Risks, static r => r is { View: not null, Member: null }).Title);
        Assert.DoesNotContain(overview.Risks, static risk => (risk.Title + risk.Reason).Contains("/blog/"));
    }

    [Theory]
    [InlineData("/app/jobs/", "")]
    [InlineData("/app/jobs/", "/state")]
    [InlineData("/registry/events/", "")]
    public async Task The_directory_that_holds_all_keys_is_named(string directory, string suffix)
    {
        await using InMemoryEtcd etcd = await StartAsync(new() { QuotaBytes = 1_200_000 });
        await using EtcdClient client = etcd.CreateClient();
        await Task.WhenAll(
            Enumerable.Range(0, 1400).Select(n => client.Kv.PutAsync($"{directory}{n}{suffix}", new string('x', 400))));

        await FindingAsync(client, $"{directory} uses the most space");
    }

    [Theory]
    [InlineData(false, "The history was never compacted", "--auto-compaction-retention")]
    [InlineData(true, "The history was compacted early to stay below the quota", "--quota-backend-bytes")]
    public async Task A_long_history_is_reported_with_its_remedy(bool wasCompacted, string title, string setting)
    {
        await using InMemoryEtcd etcd = await StartAsync(new() { QuotaBytes = 8_000_000 });
        await using EtcdClient client = etcd.CreateClient();
        for (int i = 0; i < 680; i++)
        {
            await client.Kv.PutAsync("hot", new string('x', 10_000));
        }

        if (wasCompacted)
        {
            // One compaction is consent to more only if it comes from Kubernetes.
            await client.Kv.PutAsync("compact_rev_key", "1");
            await client.Kv.CompactAsync(1);
        }

        Assert.Contains(setting, (await FindingAsync(client, title)).Reason);
        await Poll.UntilAsync("the log", Limit, () => Task.FromResult(_log.Any(line => line.Contains(setting))));
    }

    [Fact]
    public async Task An_alarm_with_room_is_not_called_a_full_database()
    {
        await using InMemoryEtcd etcd = await StartAsync(new());
        await using EtcdClient client = etcd.CreateClient();
        using var http = new HttpClient();
        using var body = new StringContent("""{"action":"ACTIVATE","memberID":1,"alarm":"NOSPACE"}""");
        (await http.PostAsync(etcd.Members[0].Url + "/v3/maintenance/alarm", body)).EnsureSuccessStatusCode();

        RiskAnswer risk = await FindingAsync(client, "The NOSPACE alarm of a removed member is still active");

        Assert.Equal("etcdctl alarm disarm", risk.Command);
    }

    [Fact]
    public async Task The_console_shows_quotas_obeys_throttles_and_does_not_rank_its_reads()
    {
        await using InMemoryEtcd etcd = await StartAsync(new(), "prefix /shop/ keys=1\nprefix /blog/* keys=1");
        await using EtcdClient client = etcd.CreateClient();
        using var http = new HttpClient { BaseAddress = new Uri(etcd.Members[0].Url + "/console/api/") };
        http.DefaultRequestHeaders.Add("X-Netcd-Console", "1");
        await client.PutAsync("/shop/a", "1");

        await Poll.UntilAsync("the use", Limit, async () =>
            (await http.GetStringAsync("largest")).Contains("""/shop/","resource":"keys","limit":1,"used":1"""));
        Assert.Contains(
            """netcd_quota_used{kind="prefix",name="/shop/",resource="keys"} 1""",
            await http.GetStringAsync("/metrics"));
        await Poll.UntilAsync("the findings", Limit, async () => await http.GetStringAsync("overview") is var overview
            && overview.Contains("/shop/ has used 100% of its keys quota") && overview.Contains("without a wildcard"));
        await http.GetStringAsync("keys");
        Assert.DoesNotContain("127.0.0.1", await http.GetStringAsync("load"));
        Assert.Contains(_log, static line => line.Contains("probably limits nothing"));

        await client.ThrottleAsync(new Throttle { Address = "127.0.0.1", Milliseconds = 600_000 });
        using var body = new StringContent("""{"key":"YQ==","value":"MQ=="}""");
        Assert.Equal(HttpStatusCode.TooManyRequests, (await http.PutAsync("key", body)).StatusCode);
    }

    [Fact]
    public async Task Refusals_are_logged_and_a_blocked_address_does_not_hide_an_invalid_token()
    {
        await using InMemoryEtcd etcd = await StartAsync(new() { RootPassword = "p" }, "prefix /shop/ keys=9");
        var options = new EtcdClientOptions { Endpoints = [etcd.Members[0].Url!], Password = "p" };
        await using EtcdClient root = new(options with { User = "root" }), bob = new(options with { User = "bob" });
        await using EtcdClient expired = new(options with { Token = "expired.1" });
        await root.Auth.AddUserAsync("bob", "p");

        await Assert.ThrowsAsync<RpcException>(() => bob.Kv.GetAsync("/secret/a"));
        await Assert.ThrowsAsync<RpcException>(() => root.Kv.PutAsync("/leased/a", "v", lease: 7));
        await Assert.ThrowsAnyAsync<Exception>(async () =>
        {
            var watch = new WatchCreateRequest { Key = ByteString.CopyFromUtf8("/watched") };
            await bob.Watch.WatchAsync(watch).FirstAsync();
        });
        Assert.Empty((await bob.UsageAsync(ByteString.Empty, 1)).Quotas);
        await root.ThrottleAsync(new Throttle { Address = "127.0.0.1", Milliseconds = 600_000 });
        RpcException refusal = await Assert.ThrowsAsync<RpcException>(() => expired.Kv.GetAsync("/a"));

        Assert.Equal(RpcStatusCode.Unauthenticated, refusal.Code);
        foreach (string line in (string[])
        [
            "bob.*/secret/a.*permission denied", "bob.*/watched.*permission denied", "root.*/leased/a.*lease not found",
            "127.0.0.1.*invalid auth token",
        ])
        {
            await Poll.UntilAsync(line, Limit, () => Task.FromResult(_log.Any(text => Regex.IsMatch(text, line))));
        }
    }

    private static async Task<RiskAnswer> FindingAsync(EtcdClient client, string title)
    {
        RiskAnswer? finding = null;
        await Poll.UntilAsync(title, Limit, async () =>
        {
            await using var sampler = new ClusterSampler(new ClientSource(client), TimeProvider.System);
            ClusterSample sample = await sampler.LookAsync();
            OverviewAnswer overview = Overview.Of(sample, 0, await new ClusterChecks(client).RunAsync(sample, sample));
            return (finding = overview.Risks.FirstOrDefault(risk => risk.Title == title)) is not null;
        });
        return finding!;
    }

    private Task<InMemoryEtcd> StartAsync(InMemoryEtcdOptions options, string rules = "")
    {
        File.WriteAllText(_folder["quotas"], rules);
        return InMemoryEtcd.StartAsync(options: options with
        {
            OpenPorts = true,
            Log = _log.Enqueue,
            Configure = o => o with { Limits = o.Limits with { QuotaFile = _folder["quotas"] } },
        });
    }
}
