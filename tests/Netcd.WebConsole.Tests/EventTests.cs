using System.Text;
using Netcd.Client;
using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Sampling;
using Netcd.Diagnosis.Sources;
using Netcd.Processes;
using Netcd.Protocol.Rpc;
using Netcd.Protocol.Sharing;
using Netcd.Rpc;
using Netcd.Testing;
using Netcd.TestSupport;

namespace Netcd.WebConsole.Tests;

/// <summary>The overview shows what has happened: events, request latency and errors.</summary>
public sealed class EventTests
{
    [Fact]
    public async Task A_member_records_its_events_and_requests_while_nobody_looks()
    {
        await using InMemoryEtcd etcd = await InMemoryEtcd.StartAsync(options: new() { OpenPorts = true });
        await using var client = new EtcdClient(new EtcdClientOptions { Endpoints = [etcd.Members[0].Url!] });
        using var peer = new DeadPort();
        string url = $"http://{peer.Endpoint}";
        MemberAddResponse added = await client.Cluster.AddAsync([url], true);
        await client.Cluster.RemoveAsync(added.Member.ID);
        using var http = new HttpClient(new SocketsHttpHandler { UseProxy = false });
        foreach (string action in (string[])["ACTIVATE", "DEACTIVATE"])
        {
            using var alarm = new StringContent(
                $$"""{"action":"{{action}}","alarm":"NOSPACE","memberID":"{{added.Header.MemberId}}"}""");
            (await http.PostAsync(etcd.Members[0].Url + "/v3/maintenance/alarm", alarm)).Dispose();
        }

        await Assert.ThrowsAnyAsync<RpcException>(() => client.Kv.PutAsync("key", "value", 12345));

        await using var sampler = new ClusterSampler(new ClientSource(client), TimeProvider.System);
        ClusterSample sample = await sampler.LookAsync();

        // On a busy machine, the requests of a sample can time out.
        await Poll.UntilAsync(
            "a sample with events",
            TimeSpan.FromMinutes(1),
            async () => (sample = await sampler.LookAsync()).Members[0].Events is not null);

        Assert.Equal(
            [
                "m1 started", "m1 became the leader in term 2", $"{url} was added as a learner", $"{url} was removed",
                "m1 raised the alarm NOSPACE", "m1 no longer has the alarm NOSPACE",
            ],
            EventMerging.Of(sample.Members)!.Events.Reverse().Select(static change => change.Text));
        RequestReport requests = sample.Members[0].Figures!.Requests;
        Assert.Equal((1, 1), (requests.Errors, requests.Buckets[^1].Count));
    }

    [Fact]
    public void An_event_that_several_members_saw_is_listed_once()
    {
        static MemberSample Saw(ulong id, params int[] seconds) => new(new Member { ID = id, Name = $"m{id}" }, true)
        {
            Events = new() { SinceUnixMilliseconds = (long)id, Events = { seconds.Select(Down) } },
        };
        static ClusterEvent Down(int second) =>
            new() { UnixMilliseconds = second * 1000, Kind = "down", MemberName = "m3", Text = "went down" };

        EventList list = EventMerging.Of([Saw(1, 10, 14), Saw(2, 11, 100)])!;

        Assert.Equal(1, list.Since);
        Assert.Equal(
            [(100_000, "m2"), (14_000, "m1"), (10_000, "m1 and m2")],
            list.Events.Select(static e => ((int)e.At, e.Text.Replace("m3 went down, as seen by ", ""))));
    }

    [Theory]
    [InlineData("netcd_kv_request_duration_seconds_bucket{", "netcd_kv_request_errors_total")]
    [InlineData(
        "grpc_server_handling_seconds_bucket{grpc_method=\"Put\",",
        "grpc_server_handled_total{grpc_code=\"Unavailable\",grpc_method=\"Put\"}")]
    public void Latency_and_errors_cover_only_the_last_interval(string bucket, string errors)
    {
        var history = new SampleHistory();
        foreach ((int second, int fast, int all) in ((int, int, int)[])[(0, 900, 900), (5, 998, 1000), (10, 998, 1000)])
        {
            string page = $"\n{bucket}le=\"0.1\"}} {fast}\n{bucket}le=\"0.2\"}} {all}\n{bucket}le=\"+Inf\"}} {all}\n"
                + $"{errors} {all}\n";
            DateTimeOffset at = DateTimeOffset.FromUnixTimeSeconds(second);
            history.AddOwn(MemberFigures.Of(new(Encoding.UTF8.GetBytes(page)), at), 0);
        }

        Assert.Equal(
            " |150 20| 0", string.Join('|', history.Points.Select(p => $"{p.LatencyMs:0} {p.ErrorsPerSecond}")));
    }
}
