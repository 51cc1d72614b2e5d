using Google.Protobuf;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Rpc;

namespace Netcd.Fuzz.Targets;

/// <summary>The input is a protobuf message, which every view tries to read.</summary>
internal sealed class ProtobufTarget : FuzzTarget
{
    // An operation of two bytes becomes a record of about fifty, in an array that doubles, and a line of text.
    protected override long AllowancePerByte => 1024;

    public override IEnumerable<byte[]> Seeds()
    {
        ByteString key = ByteString.CopyFromUtf8("key");
        var put = new PutRequest { Key = key, Value = key, Lease = 7, PrevKv = true };
        var range = new RangeRequest { Key = key, RangeEnd = key, Limit = 1, Revision = -1, MinModRevision = 3 };
        var delete = new DeleteRangeRequest { Key = key, RangeEnd = key, PrevKv = true };
        var inner = new TxnRequest
        {
            Compare = { new Compare { Key = key, Version = 1 }, new Compare { Key = key, Value = key } },
            Success = { new RequestOp { RequestPut = put }, new RequestOp { RequestRange = range } },
            Failure = { new RequestOp { RequestDeleteRange = delete } },
        };
        (InternalRequestKind Kind, IMessage Body)[] requests =
        [
            (InternalRequestKind.Put, put),
            (InternalRequestKind.Range, range),
            (InternalRequestKind.DeleteRange, delete),
            (InternalRequestKind.Compaction, new CompactionRequest { Revision = 9, Physical = true }),
            (InternalRequestKind.Txn, new TxnRequest(inner) { Success = { new RequestOp { RequestTxn = inner } } }),
        ];
        foreach ((InternalRequestKind kind, IMessage body) in requests)
        {
            yield return body.ToByteArray();
            yield return InternalRequestWriter.Encode(kind, body.ToByteArray(), 5, "root"u8, 2);
        }
    }

    protected override bool Run(byte[] input) =>
        ReadKeyValue(input) | ReadPut(input) | ReadTxn(input) | CompactionRequestView.TryParse(input, out _)
        | (RangeRequestView.TryParse(input, out var range) && RequestText.Of(range) is not null)
        | (DeleteRangeRequestView.TryParse(input, out var delete) && RequestText.Of(delete) is not null)
        | (InternalRequestView.TryParse(input, out var entry) && RequestText.Of(entry) is not null);

    private static bool ReadKeyValue(byte[] input)
    {
        if (!KeyValueView.TryParse(input, out var pair))
        {
            return false;
        }

        byte[] encoded = new byte[pair.EncodedSize];
        Require(pair.WriteTo(encoded) == encoded.Length, "EncodedSize is wrong");
        Require(KeyValueView.TryParse(encoded, out var again) && again.Value.SequenceEqual(pair.Value), "lost a value");
        return true;
    }

    private static bool ReadPut(byte[] input)
    {
        if (!PutRequestView.TryParse(input, out var view))
        {
            return false;
        }

        RequestText.Of(view);
        PutRequest? put = null;
        Accepts<InvalidProtocolBufferException>(() => put = PutRequest.Parser.ParseFrom(input));
        Require(
            put is null
            || (view.Key.SequenceEqual(put.Key.Span) && view.Value.SequenceEqual(put.Value.Span)
                && view.Lease == put.Lease),
            "the view and Google.Protobuf read different puts");
        return true;
    }

    private static bool ReadTxn(byte[] input)
    {
        if (!TxnRequestView.TryParse(input, out var txn))
        {
            return false;
        }

        RequestText.Of(txn);
        Walk(txn);
        txn.Dispose();
        return true;
    }

    private static void Walk(TxnRequestView txn)
    {
        int compares = 0;
        for (CompareEnumerator each = txn.Compares; each.MoveNext();)
        {
            compares++;
        }

        Require(compares == txn.CompareCount, "CompareCount is wrong");
        foreach (bool success in (bool[])[true, false])
        {
            foreach (RequestOpView operation in txn.Branch(success))
            {
                if (operation.Kind == RequestOpKind.Txn)
                {
                    Walk(operation.Txn);
                }
                else if (operation.Kind == RequestOpKind.Put)
                {
                    bool isValid = PutRequestView.TryParse(operation.Body, out var put);
                    Require(isValid && put.Key.SequenceEqual(operation.Put.Key), "a nested put has the wrong key");
                }
            }
        }
    }
}
