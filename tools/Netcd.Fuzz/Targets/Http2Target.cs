using System.Buffers;
using System.Collections.Concurrent;
using System.IO.Compression;
using Netcd.Rpc.Calls;
using Netcd.Rpc.Connections;
using Netcd.Rpc.Http;
using Netcd.Rpc.Http2;
using Netcd.Rpc.Http2.Frames;
using Netcd.Rpc.Http2.Hpack;
using Netcd.Rpc.Server;
using Netcd.Telemetry.Logging;

namespace Netcd.Fuzz.Targets;

/// <summary>
/// The first byte is the size of each read. The rest is what a client sends after the HTTP/2 preface, to a server that
/// echoes gRPC messages and HTTP bodies.
/// </summary>
internal sealed class Http2Target : FuzzTarget, ILog, IHttpHandler
{
    private readonly RpcServiceTable _services = new RpcServiceTable()
        .Unary("/s/Unary", (call, request) => call.WriteAsync(request.ToArray()))
        .ServerStream("/s/Down", (call, request) => call.WriteAsync(request.ToArray()))
        .BidiStream("/s/Both", async call =>
        {
            while (await call.ReadAsync() is { IsEnd: false } message)
            {
                await call.WriteAsync(message.Payload.ToArray());
            }
        });

    private Exception? _crash;
    private bool _isRejected;

    public override IEnumerable<string> Words =>
    [
        "content-length", "grpc-timeout", "grpc-encoding", "grpc-accept-encoding", "gzip", "te", "trailers", "token",
        "authorization", "connection", "cookie", "host", "-bin", "CONNECT", "OPTIONS", "HEAD", "/../", "%2f", "%00",
    ];

    protected override long FixedAllowance => 1 << 20;

    // One byte can refer to a header in the HPACK table, and about a dozen can start a call.
    protected override long AllowancePerByte => 2048;

    public override IEnumerable<byte[]> Seeds()
    {
        byte[] message = [0, 0, 0, 0, 2, 8, 1];
        byte[] zipped = Zip(message);
        yield return Session(0, "/s/Unary", "application/grpc", message, ("grpc-timeout", "9H"), ("token", "t"));
        yield return Session(7, "/s/Both", "application/grpc", [.. message, .. message], ("a-bin", "AQ"));
        yield return Session(0, "/s/Down", "application/grpc", zipped, ("grpc-encoding", "gzip"));
        yield return Session(40, "/a/../b%20?c", "text/plain", message, ("content-length", "7"), ("cookie", "a=b"));
    }

    bool ILog.IsEnabled(LogLevel level) => true;

    // The connection catches every exception, so its log is the only sign of a crash.
    void ILog.Write(LogLevel level, string message, ReadOnlySpan<LogField> fields, string caller)
    {
        _isRejected = true;
        if (level >= LogLevel.Error)
        {
            Exception? cause = fields.ToArray().Select(field => field.Value).OfType<Exception>().FirstOrDefault();
            _crash ??= new InvalidOperationException(message, cause);
        }
    }

    async ValueTask IHttpHandler.HandleAsync(HttpExchange exchange)
    {
        string head = $"{exchange.Path} {exchange.QueryString} {exchange.RequestHeaders.Count}";
        await exchange.WriteAsync(200, "text/plain", head + Convert.ToHexString(await exchange.ReadBodyAsync()));
    }

    protected override bool Run(byte[] input)
    {
        (_crash, _isRejected) = (null, false);
        _services.Freeze();

        // Small limits let short inputs reach them.
        var options = new RpcServerOptions
        {
            Log = this,
            OnHandlerCrash = e => _crash ??= e,
            MaxConcurrentStreams = 8,
            StreamWindowSize = 1 << 16,
            ConnectionWindowSize = 1 << 16,
        };
        using var settings = new CallSettings(options, 1 << 16, int.MaxValue);
        var application = new HttpApplication(this, null, options);
        var calls = new InlineDispatcher(_services, new(_services, application, settings, Task.CompletedTask));
        using var client = new Client((byte[])[.. "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8, .. input[1..]], input[0]);
        OneThread.Run(new Http2Connection(client, calls, options, null, null, isTls: false).RunAsync);
        return _crash is null ? !_isRejected : throw new InvalidOperationException("the server failed", _crash);
    }

    private static byte[] Zip(byte[] message)
    {
        using var zipped = new MemoryStream();
        using (var gzip = new GZipStream(zipped, CompressionLevel.Fastest))
        {
            gzip.Write(message);
        }

        byte[] bytes = zipped.ToArray();
        return [1, 0, 0, 0, (byte)bytes.Length, .. bytes];
    }

    private static byte[] Session(byte piece, string path, string type, byte[] body, params (string, string)[] more)
    {
        var frames = new FrameBuffer();
        void Frame(FrameType kind, byte flags, int stream, params byte[] payload) =>
            payload.CopyTo(frames.AppendFrame(kind, flags, stream, payload.Length));

        Frame(FrameType.Settings, 0, 0, 0, 1, 0, 0, 16, 0, 0, 4, 0, 0, 0, 9, 0, 5, 0, 0, 64, 0);
        var headers = new HeaderWriter(frames);
        foreach (int stream in (int[])[1, 3])
        {
            headers.Begin();
            headers.Field(":method", "POST");
            headers.Field(":scheme", "http");
            headers.Field(":path", path);
            headers.ContentType(type);
            Array.ForEach(more, field => headers.Field(field.Item1, field.Item2));
            headers.End(stream, endStream: false);
            Frame(FrameType.Data, 0, stream, body[..3]);
            Frame(FrameType.Data, FrameHeader.EndStream, stream, body[3..]);
            Frame(FrameType.WindowUpdate, 0, stream, 0, 0, 1, 0);
        }

        // Our encoder never pads, sets priorities, resizes the table, or uses CONTINUATION and Huffman codes here.
        Frame(FrameType.Headers, 0x29, 5, 1, 0, 0, 0, 0, 9, 0x3f, 0x20, 0x82, 0x86, 0);
        Frame(FrameType.Continuation, FrameHeader.EndHeaders, 5, 0x84, 0x41, 0x81, 0x1f);
        Frame(FrameType.Priority, 0, 5, 0, 0, 0, 1, 9);
        Frame(FrameType.ResetStream, 0, 3, 0, 0, 0, 8);
        Frame(FrameType.Ping, 0, 0, new byte[8]);
        Frame(FrameType.GoAway, 0, 0, new byte[8]);
        return [piece, .. frames.Written.Span];
    }

    /// <summary>Starts every handler on the connection's thread, so that an input always takes the same path.</summary>
    private sealed class InlineDispatcher(RpcServiceTable services, StreamDispatcher inner) : IStreamDispatcher
    {
        public Task Opened => inner.Opened;

        public void Start(Http2Stream stream)
        {
            stream.Endpoint = stream.IsGrpc ? services.Find(stream.Head.Path) : null;
            inner.Run(stream);
        }

        public void Run(Http2Stream stream) => inner.Run(stream);
    }

    /// <summary>Sends its bytes in pieces, and discards the responses.</summary>
    private sealed class Client(ReadOnlyMemory<byte> bytes, byte piece) : AsyncStream
    {
        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken token = default)
        {
            await Task.Yield();
            int count = Math.Min(Math.Min(PieceSize(piece), bytes.Length), buffer.Length);
            bytes[..count].CopyTo(buffer);
            bytes = bytes[count..];
            return count;
        }

        public override ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken token = default) => default;

        public override Task FlushAsync(CancellationToken token) => Task.CompletedTask;
    }

    /// <summary>Keeps continuations on the calling thread, whose allocations are the ones that are measured.</summary>
    private sealed class OneThread : SynchronizationContext
    {
        private readonly BlockingCollection<Action> _work = [];

        public static void Run(Func<Task> start)
        {
            SynchronizationContext? outer = Current;
            var context = new OneThread();
            SetSynchronizationContext(context);
            try
            {
                Task task = start();
                while (!task.IsCompleted)
                {
                    context._work.Take()();
                }

                task.GetAwaiter().GetResult();
            }
            finally
            {
                SetSynchronizationContext(outer);
            }
        }

        public override void Post(SendOrPostCallback callback, object? state) => _work.Add(() => callback(state));
    }
}
