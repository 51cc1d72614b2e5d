using System.Text;
using Google.Protobuf;
using Netcd.Protocol.Rpc;
using Netcd.Server.Gateway;

namespace Netcd.Server.Tests.Gateway;

/// <summary>The cost of a request is measured in allocated bytes, which do not depend on the machine's load.</summary>
public sealed class GatewayCostTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(1000)]
    public void Values_are_found_wherever_the_body_is_cut(int pieceLength)
    {
        string[] values = ["""{"a":"}\"\\","b":[{},"]"]}""", "{}", "[1]"];

        Assert.Equal(values, Split(Encoding.UTF8.GetBytes(" " + string.Join("\n", values) + " "), pieceLength));
    }

    [Theory]
    [InlineData("""{"a":[1}""", "invalid JSON at line 1, column 8")]
    [InlineData("""{"a":{}""", "unexpected EOF")]
    [InlineData("}", "invalid JSON at line 1, column 1")]
    public void Malformed_bodies_are_refused_with_the_position(string body, string error) =>
        Assert.Equal(error, Assert.Throws<GatewayException>(() => Split(Encoding.UTF8.GetBytes(body), 2)).Message);

    [Fact]
    public void A_body_in_many_pieces_is_not_copied_for_each_piece()
    {
        byte[] body = Encoding.UTF8.GetBytes("""{"x":[""" + string.Concat(Enumerable.Repeat("{},", 100_000)) + "{}]}");
        long before = GC.GetAllocatedBytesForCurrentThread();

        Assert.Single(Split(body, 1000));

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 20L * body.Length);
    }

    [Fact]
    public void A_nested_value_is_not_copied_for_each_level()
    {
        var put = new PutRequest { Value = ByteString.CopyFrom(new byte[300_000]) };
        var txn = new TxnRequest { Success = { new RequestOp { RequestPut = put } } };
        for (int level = 0; level < 40; level++)
        {
            txn = new TxnRequest { Success = { new RequestOp { RequestTxn = txn } }, Failure = { new RequestOp() } };
        }

        byte[] json = Encoding.UTF8.GetBytes(JsonFormatter.Default.Format(txn));
        long before = GC.GetAllocatedBytesForCurrentThread();

        byte[] encoded = new JsonToProto(json).Encode(TxnRequest.Descriptor);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 20L * json.Length);
        Assert.Equal(txn.ToByteArray(), encoded);
    }

    [Fact]
    public void A_deeply_nested_request_is_rejected_before_it_overflows_a_small_stack()
    {
        string Repeat(string text) => string.Concat(Enumerable.Repeat(text, 3000));
        byte[] json = Encoding.UTF8.GetBytes(Repeat("""{"success":[{"request_txn":""") + "{}" + Repeat("}]}"));
        Exception? failure = null;
        var thread = new Thread(
            () => failure = Record.Exception(() => new JsonToProto(json).Encode(TxnRequest.Descriptor)), 256 << 10);

        thread.Start();
        thread.Join();

        Assert.Equal("proto: exceeded max recursion depth", Assert.IsType<GatewayException>(failure).Message);
    }

    private static List<string> Split(byte[] body, int pieceLength)
    {
        var splitter = new JsonValueSplitter();
        var values = new List<byte[]?>();
        for (int at = 0; at < body.Length;)
        {
            values.Add(splitter.Take(body.AsSpan(at, Math.Min(pieceLength, body.Length - at)), out int taken));
            at += taken;
        }

        values.Add(splitter.Finish());
        return [.. values.OfType<byte[]>().Select(Encoding.UTF8.GetString)];
    }
}
