using Google.Protobuf;
using Netcd.Core.Replication.Peers;
using Netcd.Protocol.Rpc;
using Netcd.Server.Peers.Calls;

namespace Netcd.Server.Tests.Peers;

public sealed class LeaseInternalTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(10_000)]
    public void Response_is_read_without_memory_for_each_key(int count)
    {
        LeaseTimeToLiveResponse sent = Response(count);
        byte[] bytes = Wrap(sent.ToByteArray());
        LeaseInternal.ReadResponse(bytes);

        long before = GC.GetAllocatedBytesForCurrentThread();
        EncodedLease received = LeaseInternal.ReadResponse(bytes)!;

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 20_000);
        sent.Header = null;
        Assert.Equal(sent.ID, received.Id);
        Assert.Equal(sent.ToByteArray(), received.Fields.ToArray());
    }

    [Fact]
    public void Response_is_written_with_an_empty_header()
    {
        LeaseTimeToLiveResponse response = Response(100);

        var lease = EncodedLease.Of(response);
        byte[] bytes = [.. LeaseInternal.StartOf(lease), .. lease.Fields.Span];

        response.Header = new ResponseHeader();
        Assert.Equal(Wrap(response.ToByteArray()), bytes);
    }

    [Theory]
    [InlineData("10052a0161")]
    [InlineData("10050a0218072a0161")]
    [InlineData("0a0010052a01610a021807")]
    [InlineData("2a01611005")]
    [InlineData("100410052a0161")]
    [InlineData("10052a01613001")]
    [InlineData("10051a002a0161")]
    public void Response_keeps_only_the_known_fields_after_the_header_in_their_order(string hex) => Assert.Equal(
        "10052A0161", Convert.ToHexString(LeaseInternal.ReadResponse(Wrap(Convert.FromHexString(hex)))!.Fields.Span));

    [Fact]
    public void Truncated_response_is_refused()
    {
        byte[] bytes = Wrap(Response(3).ToByteArray());

        Assert.All(Enumerable.Range(0, bytes.Length), end => Assert.Null(LeaseInternal.ReadResponse(bytes[..end])));
    }

    [Theory]
    [InlineData("0a032a0561")]
    [InlineData("0a030a0108")]
    public void Response_with_a_malformed_key_or_header_is_refused(string hex) =>
        Assert.Null(LeaseInternal.ReadResponse(Convert.FromHexString(hex)));

    // The key of a put is field 1, like the content of the envelope.
    private static byte[] Wrap(byte[] message) => new PutRequest { Key = ByteString.CopyFrom(message) }.ToByteArray();

    private static LeaseTimeToLiveResponse Response(int keys) => new()
    {
        Header = new ResponseHeader { Revision = 7 },
        ID = -5,
        TTL = 9,
        GrantedTTL = 10,
        Keys = { Enumerable.Range(0, keys).Select(static i => ByteString.CopyFromUtf8($"key{i}")) },
    };
}
