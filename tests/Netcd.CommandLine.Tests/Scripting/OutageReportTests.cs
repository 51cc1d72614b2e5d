using System.Net;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Rpc.Server;
using Netcd.TestSupport;

namespace Netcd.CommandLine.Tests.Scripting;

public sealed class OutageReportTests
{
    [LinuxFact]
    public async Task A_member_that_responds_without_a_quorum_does_not_end_an_outage()
    {
        (bool hasQuorum, int reads) = (false, 0);
        RpcServiceTable table = new RpcServiceTable()
            .Unary<RangeRequest, RangeResponse>("/etcdserverpb.KV/Range", RangeRequest.Parser, (_, _) =>
                ++reads > 1 && hasQuorum
                    ? new(new RangeResponse())
                    : throw new RpcException(RpcStatusCode.Unavailable, "etcdserver: request timed out"))
            .BidiStream<WatchRequest, WatchResponse>(
                "/etcdserverpb.Watch/Watch", WatchRequest.Parser, static async (call, _, writer) =>
                {
                    await writer.WriteAsync(new WatchResponse { Header = new(), Created = true });
                    await Task.Delay(Timeout.Infinite, call.Cancellation);
                });
        await using var member = new RpcServer(
            new() { Listeners = { new RpcListener(new IPEndPoint(IPAddress.Loopback, 0)) { Services = table } } });
        await member.StartAsync();
        using var late = new Relay($"{member.Listeners[0].BoundEndPoint}");
        var run = new ToolRun { StopAt = "is available again" };
        Task watch = run.RunAsync("etcdctl", "--endpoints", late.Endpoint, "watch", "outage");
        await Soon.TrueAsync(() => run.Error.Contains("is unavailable"));

        late.Start();

        await Soon.TrueAsync(() => reads > 2 || watch.IsCompleted);
        Assert.DoesNotContain("available again", run.Error);
        hasQuorum = true;
        await Soon.Async(watch);
    }
}
