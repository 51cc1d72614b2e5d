using Google.Protobuf;
using Netcd.Protocol.Rpc;

namespace Netcd.Bench.Interfaces;

/// <summary>The keys and values of the benchmark. They are the same in every run.</summary>
internal static class SampleKeys
{
    public const string Prefix = "/bench/";
    public const string PrefixEnd = "/bench0";

    /// <summary>The key that is written last. It marks the end of the history in the output of a watch.</summary>
    public const string Last = Prefix + "the-last-key";

    /// <summary>etcd sends at most 1,000 revisions of a history every 100 ms, so fewer revisions save minutes.</summary>
    public const int PerRevision = 10;

    public static string Key(int number) => $"{Prefix}tenant-{number % 70:d2}/item-{number:d7}";

    /// <summary>Returns one of the first keys, in an order that differs from the stored one.</summary>
    public static string Scattered(int number, int keys) => Key((int)(number * 7919L % keys));

    /// <summary>Returns 100 to 400 bytes. Every fourth value is binary, and the others are JSON.</summary>
    public static ByteString Value(int number)
    {
        int size = 100 + (number % 301);
        byte[] noise = Filler.Value(size).ToByteArray();
        return number % 4 == 0
            ? ByteString.CopyFrom(noise)
            : Bytes($$"""{"id":{{number}},"city":"Zürich","data":"{{Convert.ToHexString(noise, 0, size / 2 - 20)}}"}""");
    }

    /// <summary>Returns the transaction that writes the keys of one revision.</summary>
    public static TxnRequest Puts(int revision) => new()
    {
        Success =
        {
            Enumerable.Range(revision * PerRevision, PerRevision).Select(
                static n => new RequestOp { RequestPut = new() { Key = Bytes(Key(n)), Value = Value(n) } }),
        },
    };

    /// <summary>Returns a request for all keys.</summary>
    public static RangeRequest All() => new() { Key = Bytes(Prefix), RangeEnd = Bytes(PrefixEnd) };

    public static ByteString Bytes(string text) => ByteString.CopyFromUtf8(text);
}
