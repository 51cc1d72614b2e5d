using System.Net;
using Google.Protobuf;
using Netcd.Core.Membership;
using Netcd.Core.Scheduling;
using Netcd.Protocol.Rpc;
using Netcd.Rpc.Certificates;
using Netcd.Rpc.Client;
using Netcd.Server.Tests.Support;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Tls;

public sealed class ReconnectPacingTests
{
    private const string NoDelays = "netcd_queue_wait_seconds_count{queue=\"reconnects\"} 0\n";

    [Fact]
    public async Task Storm_delays_the_first_calls_of_its_prefix_but_no_health_check()
    {
        using var ca = new TestAuthority();
        ca.Issue("server", dns: "localhost");
        EtcdRelease release = EtcdRelease.Parse("3.6")!;
        await using RunningServer server = await RunningServer.StartAsync(release, options => options with
        {
            Urls = options.Urls with { ListenClient = [new("https", "127.0.0.1:0", "", "https://127.0.0.1:0")] },
            Tls = new() { Client = new() { CertFile = ca.CertFile("server"), KeyFile = ca.KeyFile("server") } },
        });
        var trusted = new TrustedCertificates(ca.CaFile, server.Log);
        bool isStormOver = false;
        Task storm = Task.WhenAll(new int[400 * Environment.ProcessorCount].Select(_ => Task.Run(async () =>
        {
            while (!Volatile.Read(ref isStormOver))
            {
                // The sleep stands for the computation of a handshake.
                await server.Scheduler.Handshakes.WaitAsync("127.0.0.1", isFirst: true);
                Thread.Sleep(Volatile.Read(ref isStormOver) ? 0 : 1);
            }
        })));
        List<Task> calls = [];
        try
        {
            await Soon.TrueAsync(
                () => server.Scheduler.Handshakes.BacklogOf("127.0.0.1").Wait >= HandshakeQueue.StormWait);
            await Soon.Async(ConnectAndGetAsync("health"));
            Assert.Contains(NoDelays, MetricsText.Of(server.Metrics));

            await Soon.TrueAsync(() =>
            {
                calls.AddRange(calls.All(call => call.IsCompleted) ? [ConnectAndGetAsync("/jobs/1")] : []);
                return server.Scheduler.Reconnects.Waiting > 0;
            });
        }
        finally
        {
            Volatile.Write(ref isStormOver, true);
        }

        await Soon.Async(Task.WhenAll([storm, .. calls]));
        Assert.DoesNotContain(NoDelays, MetricsText.Of(server.Metrics));

        Task ConnectAndGetAsync(string key) => Task.WhenAll(new int[50].Select(async _ =>
        {
            using var channel = new RpcChannel(new IPEndPoint(IPAddress.Loopback, server.Http.BaseAddress!.Port), new()
            {
                Tls = new() { TargetHost = "localhost", CertificateChainPolicy = trusted.PolicyForServers() },
            });
            var request = new RangeRequest { Key = ByteString.CopyFromUtf8(key) };
            await channel.UnaryAsync("/etcdserverpb.KV/Range", request, RangeResponse.Parser);
        }));
    }
}
