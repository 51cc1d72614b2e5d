using Google.Protobuf;
using Netcd.Network.Peers;
using Netcd.Protocol.Rpc;

namespace Netcd.Server.Tests.Peers;

public sealed class LeaseInternalTests
{
    [Theory]
    [InlineData(0)]
    [InlineData(1000)]
    public void Keys_of_a_response_are_decoded_without_copies(int count)
    {
        LeaseTimeToLiveResponse sent = Response(count);
        byte[] bytes = LeaseInternal.Write(sent);

        LeaseTimeToLiveResponse received = LeaseInternal.ReadResponse(bytes)!;

        Assert.Equal(sent, received);
        Assert.Equal(count, received.Keys.Capacity);
        Assert.All(received.Keys, key => Assert.True(key.Span.Overlaps(bytes)));
    }

    [Fact]
    public void Truncated_response_is_refused()
    {
        byte[] bytes = LeaseInternal.Write(Response(3));

        Assert.All(Enumerable.Range(0, bytes.Length), end => Assert.Null(LeaseInternal.ReadResponse(bytes[..end])));
    }

    [Theory]
    [InlineData("0a032a0561")]
    [InlineData("0a030a0108")]
    public void Response_with_a_malformed_key_or_header_is_refused(string hex) =>
        Assert.Null(LeaseInternal.ReadResponse(Convert.FromHexString(hex)));

    private static LeaseTimeToLiveResponse Response(int keys) => new()
    {
        Header = new ResponseHeader { Revision = 7 },
        ID = -5,
        TTL = 9,
        GrantedTTL = 10,
        Keys = { Enumerable.Range(0, keys).Select(static i => ByteString.CopyFromUtf8($"key{i}")) },
    };
}
