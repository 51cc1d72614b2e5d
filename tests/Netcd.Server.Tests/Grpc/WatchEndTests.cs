using Netcd.Core.Membership;
using Netcd.Protocol.Rpc;
using Netcd.Rpc.Client;
using Netcd.Server.Tests.Support;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Grpc;

public sealed class WatchEndTests
{
    private const string Canceled = "grpc_server_handled_total{grpc_code=\"Canceled\",grpc_method=\"Watch\"";

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_stream_that_its_client_resets_counts_as_canceled_and_loses_its_watches(bool isHalfClosed)
    {
        await using RunningServer server = await RunningServer.StartAsync(EtcdRelease.Parse("3.5")!);
        await using (RpcClientStream watch = server.Channel.OpenStream("/etcdserverpb.Watch/Watch"))
        {
            await watch.WriteAsync(new WatchRequest { CreateRequest = new() });
            if (isHalfClosed)
            {
                watch.CompleteWrites();
            }

            await watch.ReadAsync();
        }

        await Soon.TrueAsync(() => MetricsText.Of(server.Metrics).Split('\n').Any(static line =>
            line.StartsWith(Canceled, StringComparison.Ordinal)
            && line.EndsWith(" 1", StringComparison.Ordinal)));
        Assert.Empty(server.Member.Watches.Streams);
    }
}
