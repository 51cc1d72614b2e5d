using System.Buffers;
using System.IO.Compression;
using System.Text;
using Netcd.Rpc.Calls;

namespace Netcd.Rpc.Tests;

/// <summary>Requests written byte by byte. The expected answers are those of etcd 3.5.16 unless a comment says otherwise.</summary>
public sealed class WireTests
{
    private const string Path = "/test.Service/Method";
    private const string StreamPath = "/test.Service/Stream";

    public static TheoryData<string, byte[], string, string> BadBodies => new()
    {
        { "empty", [], "2", "EOF" },
        { "half a prefix", [0, 0, 0], "2", "unexpected EOF" },
        { "half a payload", [0, 0, 0, 0, 5, 1], "2", "unexpected EOF" },
        { "unknown flag", RawHttp2Client.Message("x"u8, 2), "13", "grpc: received unexpected payload format 2" },
        { "compressed without encoding", RawHttp2Client.Message("x"u8, 1), "13", "grpc: compressed flag set with identity or empty encoding" },
        { "too large", [0, 0x7f, 0xff, 0xff, 0xff], "8", "grpc: received message larger than max (2147483647 vs. 2097152)" },
        { "too large for a signed length", [0, 0xff, 0xff, 0xff, 0xff], "8", "grpc: received message larger than max (4294967295 vs. 2097152)" },
        { "too large with an unknown flag", [9, 0x7f, 0xff, 0xff, 0xff], "8", "grpc: received message larger than max (2147483647 vs. 2097152)" },
        // etcd ignores what follows the first message; the protocol calls it an error.
        { "two messages", [.. RawHttp2Client.Message("x"u8), .. RawHttp2Client.Message("y"u8)], "13", "the client sent more than one message" },
        { "a rest", [.. RawHttp2Client.Message("x"u8), 0], "13", "the client sent more than one message" },
    };

    [Theory]
    [MemberData(nameof(BadBodies))]
    public async Task A_malformed_unary_body_fails_with_a_trailers_only_answer(string what, byte[] body, string code, string text)
    {
        await using TestServer server = await StartAsync();
        using RawHttp2Client connection = await RawHttp2Client.OpenAsync(server);
        Http2Response response = await connection.CallAsync(Path, body);
        Assert.Equal((code, text), response.Status);
        Assert.True(Assert.Single(response.HeaderBlocks).Count > 0, what);
        Assert.Equal("200", response[":status"]);
        Assert.Equal("application/grpc", response["content-type"]);
        Assert.Empty(response.Data);
    }

    [Fact]
    public async Task A_call_without_any_body_is_answered()
    {
        // etcd never answers this one.
        await using TestServer server = await StartAsync();
        using RawHttp2Client connection = await RawHttp2Client.OpenAsync(server);
        Assert.Equal(("2", "EOF"), (await connection.CallAsync(Path)).Status);
    }

    [Fact]
    public async Task A_truncated_stream_is_an_internal_error()
    {
        await using TestServer server = await StartAsync();
        using RawHttp2Client connection = await RawHttp2Client.OpenAsync(server);
        Assert.Equal(("13", "unexpected EOF"), (await connection.CallAsync(StreamPath, [0, 0, 0, 0, 5, 1])).Status);
    }

    [Fact]
    public async Task A_good_answer_has_headers_data_and_trailers()
    {
        await using TestServer server = await StartAsync();
        using RawHttp2Client connection = await RawHttp2Client.OpenAsync(server);
        Http2Response response = await connection.CallAsync(Path, RawHttp2Client.Message("hello"u8));
        Assert.Equal(2, response.HeaderBlocks.Count);
        Assert.DoesNotContain(response.HeaderBlocks[0], h => h.Key.StartsWith("grpc-", StringComparison.Ordinal) || h.Key is "server" or "content-length");
        Assert.Equal([new("grpc-status", "0")], response.HeaderBlocks[1]);
        Assert.Equal(RawHttp2Client.Message("hello"u8), response.Data);
    }

    [Fact]
    public async Task The_handler_starts_without_waiting_for_the_end_of_the_request()
    {
        await using TestServer server = await StartAsync();
        using RawHttp2Client connection = await RawHttp2Client.OpenAsync(server);
        await connection.SendAsync(RawHttp2Client.Headers(1, RawHttp2Client.Post(Path)), RawHttp2Client.Data(1, RawHttp2Client.Message("x"u8), endStream: false));
        Assert.Equal("0", (await connection.ReadResponseAsync())["grpc-status"]);
    }

    [Fact]
    public async Task A_message_may_come_in_single_bytes_and_padded_frames()
    {
        await using TestServer server = await StartAsync();
        using RawHttp2Client connection = await RawHttp2Client.OpenAsync(server);
        await connection.SendAsync(RawHttp2Client.Headers(1, RawHttp2Client.Post(Path)));
        byte[] message = RawHttp2Client.Message("hello"u8);
        foreach (byte b in message)
        {
            await connection.SendAsync(new Http2Frame(Http2Frame.Data, Http2Frame.Padded, 1, [3, b, 0, 0, 0]));
        }

        await connection.SendAsync(RawHttp2Client.Data(1, []));
        Assert.Equal(message, (await connection.ReadResponseAsync()).Data);
    }

    [Fact]
    public async Task Headers_may_be_continued()
    {
        await using TestServer server = await StartAsync();
        using RawHttp2Client connection = await RawHttp2Client.OpenAsync(server);
        Http2Frame whole = RawHttp2Client.Headers(1, RawHttp2Client.Post(Path), endHeaders: false);
        await connection.SendAsync(
            whole with { Payload = whole.Payload[..20] },
            new Http2Frame(Http2Frame.Continuation, Http2Frame.EndHeaders, 1, whole.Payload[20..]),
            RawHttp2Client.Data(1, RawHttp2Client.Message("x"u8)));
        Assert.Equal("0", (await connection.ReadResponseAsync())["grpc-status"]);
    }

    [Theory]
    [InlineData("application/json", "415", "3", "invalid gRPC request content-type \"application/json\"")]
    [InlineData("application/grpc-web", "415", "3", "invalid gRPC request content-type \"application/grpc-web\"")]
    [InlineData("application/grpc+proto", "200", "0", null)]
    public async Task Content_types_are_checked(string contentType, string httpStatus, string code, string? text)
    {
        await using TestServer server = await StartAsync();
        using RawHttp2Client connection = await RawHttp2Client.OpenAsync(server);
        (string, string)[] headers = [.. RawHttp2Client.Post(Path).Select(h => h.Item1 == "content-type" ? (h.Item1, contentType) : h)];
        Http2Response response = await connection.CallAsync(headers, RawHttp2Client.Message("x"u8));
        Assert.Equal((httpStatus, code, text), (response[":status"], response["grpc-status"], response["grpc-message"]));
        Assert.Equal(code == "0" ? contentType : "application/grpc", response["content-type"]);
    }

    [Fact]
    public async Task Only_POST_is_a_call()
    {
        await using TestServer server = await StartAsync();
        using RawHttp2Client connection = await RawHttp2Client.OpenAsync(server);
        (string, string)[] headers = [.. RawHttp2Client.Post(Path).Select(h => h.Item1 == ":method" ? (h.Item1, "PUT") : h)];
        Http2Response response = await connection.CallAsync(headers, RawHttp2Client.Message("x"u8));
        Assert.Equal("405", response[":status"]);
        Assert.Equal(("13", "Received a HEADERS frame with :method \"PUT\" which should be POST"), response.Status);
    }

    [Theory]
    [InlineData("0S", "200", "4", "context deadline exceeded")]
    [InlineData("1x", "400", "13", "malformed grpc-timeout: transport: timeout unit is not recognized: \"1x\"")]
    [InlineData("S", "400", "13", "malformed grpc-timeout: transport: timeout string is too short: \"S\"")]
    [InlineData("123456789S", "400", "13", "malformed grpc-timeout: transport: timeout string is too long: \"123456789S\"")]
    [InlineData("-1S", "400", "13", "malformed grpc-timeout: strconv.ParseUint: parsing \"-1\": invalid syntax")]
    [InlineData("99999999H", "200", "0", null)]
    public async Task Timeouts_are_checked(string timeout, string httpStatus, string code, string? text)
    {
        await using TestServer server = await StartAsync();
        using RawHttp2Client connection = await RawHttp2Client.OpenAsync(server);
        Http2Response response = await connection.CallAsync(RawHttp2Client.Post(Path, ("grpc-timeout", timeout)), RawHttp2Client.Message("x"u8));
        Assert.Equal((httpStatus, code, text), (response[":status"], response["grpc-status"], response["grpc-message"]));
    }

    [Fact]
    public async Task Gzip_requests_are_answered_with_gzip()
    {
        await using TestServer server = await StartAsync();
        using RawHttp2Client connection = await RawHttp2Client.OpenAsync(server);
        Http2Response response = await connection.CallAsync(RawHttp2Client.Post(Path, ("grpc-encoding", "gzip")), RawHttp2Client.Message(Compress("hello"u8.ToArray()), 1));
        Assert.Equal(("0", "gzip"), (response["grpc-status"], response["grpc-encoding"]));
        Assert.Equal(["hello"], Inflate(response.Data).Select(Encoding.ASCII.GetString));
    }

    [Theory]
    [InlineData(1_000)]
    [InlineData(30_000)]
    public async Task Many_messages_and_large_ones_are_compressed_too(int largestPiece)
    {
        byte[][] pieces = TestPieces.Random(new Random(3), 40, largestPiece);
        await using TestServer server = await TestServer.StartAsync(t => t.BidiStream(StreamPath, async call =>
        {
            "one"u8.CopyTo(call.BeginMessages(2, 3)[RpcCall.MessageGap..]);
            call.EndMessages(2, 3);
            var large = new TestPieces(pieces);
            await call.WriteInPiecesAsync(large.Size, large);
        }));
        using RawHttp2Client connection = await RawHttp2Client.OpenAsync(server, streamWindow: 1 << 24);
        await connection.SendAsync(RawHttp2Client.Window(0, 1 << 24));
        Http2Response response = await connection.CallAsync(RawHttp2Client.Post(StreamPath, ("grpc-encoding", "gzip")));
        Assert.Equal("0", response["grpc-status"]);
        byte[][] messages = Inflate(response.Data);
        Assert.Equal(("one", 3, 3), (Encoding.ASCII.GetString(messages[0]), messages[1].Length, messages.Length));
        Assert.Equal(TestPieces.Join(pieces), messages[2]);
    }

    [Fact]
    public async Task A_gzip_stream_may_mix_plain_and_compressed_messages()
    {
        await using TestServer server = await StartAsync();
        using RawHttp2Client connection = await RawHttp2Client.OpenAsync(server);
        byte[] large = Encoding.ASCII.GetBytes(string.Concat(Enumerable.Range(0, 20_000)));
        Http2Response response = await connection.CallAsync(
            RawHttp2Client.Post(StreamPath, ("grpc-encoding", "gzip")),
            [.. RawHttp2Client.Message(Compress(large), 1).Chunk(16_000), RawHttp2Client.Message("plain"u8), RawHttp2Client.Message(Compress([]), 1)]);
        Assert.Equal("0", response["grpc-status"]);
        Assert.Equal([large.Length, 5, 0], Inflate(response.Data).Select(static message => BitConverter.ToInt32(message)));
    }

    /// <summary>The messages of a response, each of which must be compressed.</summary>
    private static byte[][] Inflate(List<byte> data)
    {
        var messages = new List<byte[]>();
        byte[] all = [.. data];
        for (int at = 0; at < all.Length;)
        {
            Assert.Equal(1, all[at]);
            int length = System.Buffers.Binary.BinaryPrimitives.ReadInt32BigEndian(all.AsSpan(at + 1));
            using var gzip = new System.IO.Compression.GZipStream(new MemoryStream(all, at + 5, length), System.IO.Compression.CompressionMode.Decompress);
            using var message = new MemoryStream();
            gzip.CopyTo(message);
            messages.Add(message.ToArray());
            at += 5 + length;
        }

        return [.. messages];
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_gzip_request_is_refused_wherever_it_was_cut(bool isRandom)
    {
        await using TestServer server = await StartAsync();
        byte[] plain = new byte[60];
        new Random(1).NextBytes(isRandom ? plain : []);
        byte[] member = Compress(plain);
        byte[] both = [.. member, .. member];

        for (int length = 1; length <= both.Length; length++)
        {
            using RawHttp2Client connection = await RawHttp2Client.OpenAsync(server);
            Http2Response response = await connection.CallAsync(
                RawHttp2Client.Post(Path, ("grpc-encoding", "gzip")), RawHttp2Client.Message(both[..length], 1));
            Assert.Equal((length, length % member.Length == 0 ? "0" : "13"), (length, response["grpc-status"]));
        }
    }

    [Fact]
    public async Task Bytes_that_are_not_gzip_are_an_internal_error()
    {
        await using TestServer server = await StartAsync();
        using RawHttp2Client connection = await RawHttp2Client.OpenAsync(server);
        Http2Response response = await connection.CallAsync(RawHttp2Client.Post(Path, ("grpc-encoding", "gzip")), RawHttp2Client.Message("not gzip at all"u8, 1));
        Assert.Equal("13", response["grpc-status"]);
        Assert.StartsWith("grpc: failed to decompress the message: ", response["grpc-message"]);
    }

    [Fact]
    public async Task An_unknown_encoding_is_refused_with_the_known_ones()
    {
        await using TestServer server = await StartAsync();
        using RawHttp2Client connection = await RawHttp2Client.OpenAsync(server);
        Http2Response response = await connection.CallAsync(RawHttp2Client.Post(Path, ("grpc-encoding", "foo")), RawHttp2Client.Message("x"u8));
        Assert.Equal(("12", "grpc: Decompressor is not installed for grpc-encoding \"foo\""), response.Status);
        Assert.Equal("identity,gzip", response["grpc-accept-encoding"]);
    }

    [Theory]
    [InlineData("/test.Service/Method?x=1", "unknown method Method?x=1 for service test.Service")]
    [InlineData("//test.Service/Method", "unknown service /test.Service")]
    [InlineData("/a/../test.Service/Method", "unknown service a/../test.Service")]
    [InlineData("/test.Service/%4dethod", "unknown method %254dethod for service test.Service")]
    public async Task Odd_paths_reach_no_handler(string path, string text)
    {
        await using TestServer server = await StartAsync();
        using RawHttp2Client connection = await RawHttp2Client.OpenAsync(server);
        Assert.Equal(("12", text), (await connection.CallAsync(path, RawHttp2Client.Message("x"u8))).Status);
    }

    [Fact]
    public async Task Garbage_frames_end_the_connection_and_not_the_server()
    {
        await using TestServer server = await StartAsync();
        foreach (byte type in Enumerable.Range(0, 12).Select(i => (byte)i))
        {
            using RawHttp2Client broken = await RawHttp2Client.OpenAsync(server);
            try
            {
                await broken.SendAsync(new Http2Frame(type, 0xff, 1, [1, 2, 3]), new Http2Frame(type, 0, 0, new byte[20_000]));
                while (await broken.ReceiveAsync() is { Type: not Http2Frame.GoAway })
                {
                }
            }
            catch (IOException)
            {
                // The server may have hung up already.
            }
        }

        using RawHttp2Client good = await RawHttp2Client.OpenAsync(server);
        Assert.Equal("0", (await good.CallAsync(Path, RawHttp2Client.Message("x"u8)))["grpc-status"]);
    }

    [Fact]
    public async Task A_flood_of_resets_leaves_the_server_answering()
    {
        await using TestServer server = await StartAsync();
        using RawHttp2Client flood = await RawHttp2Client.OpenAsync(server);
        for (int i = 0; i < 20; i++)
        {
            await flood.SendAsync([.. Enumerable.Range(i * 100, 100).SelectMany(n => new[]
            {
                RawHttp2Client.Headers((n * 2) + 1, RawHttp2Client.Post(StreamPath)),
                RawHttp2Client.Reset((n * 2) + 1),
            })]);
        }

        using RawHttp2Client good = await RawHttp2Client.OpenAsync(server);
        Assert.Equal("0", (await good.CallAsync(Path, RawHttp2Client.Message("x"u8)))["grpc-status"]);
    }

    private static Task<TestServer> StartAsync() => TestServer.StartAsync(t => t
        .Unary(Path, (call, request) =>
        {
            request.CopyTo(call.BeginMessage((int)request.Length));
            call.EndMessage();
            return default;
        })
        .BidiStream(StreamPath, async call =>
        {
            for (RpcMessage message = await call.ReadAsync(); !message.IsEnd; message = await call.ReadAsync())
            {
                await call.WriteAsync(BitConverter.GetBytes((int)message.Payload.Length));
            }
        }));

    internal static byte[] Compress(byte[] plain)
    {
        var target = new MemoryStream();
        using (var gzip = new GZipStream(target, CompressionLevel.Optimal))
        {
            gzip.Write(plain);
        }

        return target.ToArray();
    }
}
