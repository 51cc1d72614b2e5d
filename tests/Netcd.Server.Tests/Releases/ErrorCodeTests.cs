using System.Net;
using Netcd.Core.Membership;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Health;
using Netcd.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Rpc.Client;
using Netcd.Rpc.Server;
using Netcd.Server.Calls;
using Netcd.Server.Metrics;
using Netcd.Telemetry.Metrics;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Releases;

/// <summary>Codes of errors that changed between releases: clients compare them.</summary>
public sealed class ErrorCodeTests
{
    private const string Gateway = "grpcgateway-accept";

    [Theory]
    [InlineData("3.5", "client-api-version", "3.5", RpcStatusCode.Unavailable)]
    [InlineData("3.5", "client-api-version", "3.6", RpcStatusCode.FailedPrecondition)]
    [InlineData("3.7", "client-api-version", "3.5", RpcStatusCode.Unavailable)]
    [InlineData("3.7", "client-api-version", "3.7", RpcStatusCode.FailedPrecondition)]
    [InlineData("3.7", "client-api-version", "new", RpcStatusCode.Unavailable)]
    [InlineData("3.7", "other", "3.7", RpcStatusCode.Unavailable)]
    [InlineData("3.5", Gateway, "*/*", RpcStatusCode.Unavailable)]
    [InlineData("3.6", Gateway, "*/*", RpcStatusCode.FailedPrecondition)]
    public async Task The_code_is_the_one_that_the_caller_knows(string line, string name, string value, RpcStatusCode expected)
    {
        foreach (EtcdError error in (EtcdError[])[EtcdError.NotSupportedForLearner, EtcdError.NotCapable, EtcdError.ClusterVersionUnavailable])
        {
            Assert.Equal((expected, error.Message()), await FailAsync(line, error, "/a/B", name, value));
        }

        Assert.Equal((RpcStatusCode.Unavailable, "etcdserver: no leader"), await FailAsync(line, EtcdError.NoLeader, "/a/B", name, value));
    }

    [Theory]
    [InlineData("3.5", RpcStatusCode.Unknown, "auth: permission denied")]
    [InlineData("3.6", RpcStatusCode.PermissionDenied, "etcdserver: permission denied")]
    public async Task Refusals_of_operators_have_their_code_since_3_6(string line, RpcStatusCode code, string text) =>
        Assert.Equal((code, text), await FailAsync(line, EtcdError.PermissionDenied, "/etcdserverpb.Maintenance/HashKV", "a", "b"));

    [Fact]
    public void A_version_that_is_no_text_is_not_counted()
    {
        var metrics = new MetricRegistry();
        var versions = new ClientVersionMetrics(metrics);
        Assert.False(versions.TryCount(isUnary: true, "3.7\u00ff"));
        Assert.True(versions.TryCount(isUnary: true, "3.7"));
        Assert.True(versions.TryCount(isUnary: false, null));
        Assert.Equal(["unary 3.7", "stream unknown"], Assert.Single(metrics.Families).Series().Select(static s => string.Join(' ', s.Key)).OrderDescending());
    }

    private static Task<(RpcStatusCode, string)> FailAsync(string line, EtcdError error, string path, string name, string value)
    {
        var errors = new CallErrors(EtcdRelease.Parse(line)!);
        return CallAsync(
            new RpcServiceTable().Unary(path, HealthCheckRequest.Parser, ValueTask<HealthCheckResponse?> (call, _) =>
            {
                errors.Fail(call, error);
                return new((HealthCheckResponse?)null);
            }),
            path, name, value);
    }

    private static async Task<(RpcStatusCode, string)> CallAsync(RpcServiceTable table, string path, string name, string value)
    {
        var options = new RpcServerOptions { Log = new RecordingLog() };
        options.Listeners.Add(new RpcListener(new IPEndPoint(IPAddress.Loopback, 0)) { Services = table });
        await using var server = new RpcServer(options);
        await server.StartAsync(default);
        using var channel = new RpcChannel(server.Listeners[0].BoundEndPoint!);
        try
        {
            await channel.UnaryAsync(path, new HealthCheckRequest(), HealthCheckResponse.Parser, new RpcCallOptions { Metadata = [new(name, value)] });
            return (RpcStatusCode.OK, "");
        }
        catch (RpcException e)
        {
            return (e.Code, e.Message);
        }
    }
}
