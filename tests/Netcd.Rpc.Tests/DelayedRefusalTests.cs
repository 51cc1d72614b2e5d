using Netcd.Rpc.Calls;
using Netcd.Rpc.Server;

namespace Netcd.Rpc.Tests;

/// <summary>Checks streams whose refusal waits until the client has begun to send.</summary>
public sealed class DelayedRefusalTests
{
    private const string Path = "/test.Service/Stream";
    private const string OtherPath = "/test.Service/Other";

    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(1);

    private readonly ManualClock _clock = new();
    private readonly Refuser _refuser = new();

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_error_follows_the_first_request(bool admissionWaits)
    {
        await using TestServer server = await StartAsync(admissionWaits);
        using RawHttp2Client connection = await OpenRefusedStreamAsync(server);

        await connection.SendAsync(RawHttp2Client.Data(1, RawHttp2Client.Message("x"u8), endStream: false));

        Assert.Equal(("14", "refused"), (await connection.ReadResponseAsync()).Status);
    }

    [Fact]
    public async Task A_client_that_sends_nothing_gets_the_same_error_after_the_delay()
    {
        await using TestServer server = await StartAsync(admissionWaits: false);
        using RawHttp2Client connection = await OpenRefusedStreamAsync(server);

        _clock.Advance(Delay);

        Assert.Equal(("14", "refused"), (await connection.ReadResponseAsync()).Status);
        await Soon.In(_refuser.Completed.Task);
    }

    [Fact]
    public async Task The_call_ends_if_the_client_leaves_meanwhile()
    {
        await using TestServer server = await StartAsync(admissionWaits: false);
        using RawHttp2Client connection = await OpenRefusedStreamAsync(server);

        await connection.SendAsync(RawHttp2Client.Reset(1));

        await Soon.In(_refuser.Completed.Task);
    }

    private static void Refuse(RpcCall call)
    {
        call.Fail(RpcStatusCode.Unavailable, "refused");
        call.RefusalDelay = Delay;
    }

    private Task<TestServer> StartAsync(bool admissionWaits)
    {
        _refuser.IsActive = !admissionWaits;
        var options = new RpcServerOptions { Clock = _clock, Interceptors = { _refuser } };

        // The other call lets a waiting admission continue, on the thread that reads the connection.
        var otherCall = new TaskCompletionSource();
        options.Admission = async call =>
        {
            if (call.Path == Path)
            {
                await otherCall.Task;
                Refuse(call);
            }
        };
        return TestServer.StartAsync(
            table => table
                .BidiStream(Path, static call => call.WriteAsync("the handler ran"u8))
                .BidiStream(OtherPath, _ =>
                {
                    otherCall.SetResult();
                    return default;
                }),
            options);
    }

    /// <summary>The response to a later call shows that the server has handled the headers of the first.</summary>
    private async Task<RawHttp2Client> OpenRefusedStreamAsync(TestServer server)
    {
        RawHttp2Client connection = await RawHttp2Client.OpenAsync(server);
        await connection.SendAsync(
            RawHttp2Client.Headers(1, RawHttp2Client.Post(Path)),
            RawHttp2Client.Headers(3, RawHttp2Client.Post(OtherPath), endStream: true));
        Assert.Equal("0", (await connection.ReadResponseAsync(3))["grpc-status"]);
        Assert.False(_refuser.Completed.Task.IsCompleted);
        return connection;
    }

    private sealed class Refuser : RpcInterceptor
    {
        public bool IsActive { get; set; }

        public TaskCompletionSource Completed { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public override void OnStarted(RpcCall call)
        {
            if (IsActive && call.Path == Path)
            {
                Refuse(call);
            }
        }

        public override void OnCompleted(RpcCall call)
        {
            if (call.Path == Path)
            {
                Completed.SetResult();
            }
        }
    }
}
