using System.Diagnostics.CodeAnalysis;
using Netcd.Primitives.GoText;
using Netcd.Primitives.Protobuf;

namespace Netcd.Core.State.V2;

/// <summary>Bytes of a <see cref="V2Request"/>: proto2, every field but PrevExist and Refresh always written. Thread-safe.</summary>
internal static class V2RequestCodec
{
    internal const int V1Field = 18;
    internal const int UpdatesDirectoryField = 19;

    // Everything but the texts: 19 numbers, each with its tag.
    private const int MaxFieldHeads = 19 * 12;
    private const int MaxShortTexts = 800;

    /// <summary>Encodes a request as etcd does.</summary>
    public static byte[] Encode(V2Request request) => Encode(request, request.Id);

    /// <summary>Encodes a request under an id of its own.</summary>
    public static byte[] Encode(V2Request request, ulong id)
    {
        int texts = ByteText.ByteCount(request.Method) + ByteText.ByteCount(request.Path) + ByteText.ByteCount(request.Value) + ByteText.ByteCount(request.PrevValue);
        var writer = new ProtoWriter(texts <= MaxShortTexts ? stackalloc byte[MaxShortTexts + MaxFieldHeads] : new byte[texts + MaxFieldHeads]);
        writer.RequiredVarintField(1, id);
        Text(ref writer, 2, request.Method);
        Text(ref writer, 3, request.Path);
        Text(ref writer, 4, request.Value);
        Flag(ref writer, 5, request.Directory);
        Text(ref writer, 6, request.PrevValue);
        writer.RequiredVarintField(7, request.PrevIndex);
        Flag(ref writer, 8, request.PrevExist);
        writer.RequiredVarintField(9, (ulong)request.Expiration);
        Flag(ref writer, 10, request.Wait);
        writer.RequiredVarintField(11, request.Since);
        Flag(ref writer, 12, request.Recursive);
        Flag(ref writer, 13, request.Sorted);
        Flag(ref writer, 14, request.Quorum);
        writer.RequiredVarintField(15, (ulong)request.Time);
        Flag(ref writer, 16, request.Stream);
        Flag(ref writer, 17, request.Refresh);
        Flag(ref writer, V1Field, request.IsV1 ? true : null);
        Flag(ref writer, UpdatesDirectoryField, request.UpdatesDirectory ? true : null);
        return writer.WrittenSpan.ToArray();
    }

    /// <summary>Decodes a request; unknown fields are skipped, a known field of another wire type makes it fail, as in Go.</summary>
    public static bool TryDecode(ReadOnlySpan<byte> bytes, [NotNullWhen(true)] out V2Request? request)
    {
        var draft = default(V2RequestDraft);
        var reader = new ProtoReader(bytes);
        while (reader.Next())
        {
            draft.Take(ref reader);
        }

        request = reader.IsMalformed ? null : draft.Build();
        return request is not null;
    }

    /// <summary>The method of an encoded request if it is one of the five, else null.</summary>
    internal static string? MethodOf(ReadOnlySpan<byte> text) =>
        text.SequenceEqual("PUT"u8) ? V2Request.Put
        : text.SequenceEqual("SYNC"u8) ? V2Request.Sync
        : text.SequenceEqual("QGET"u8) ? V2Request.Get
        : text.SequenceEqual("DELETE"u8) ? V2Request.Delete
        : text.SequenceEqual("POST"u8) ? V2Request.Post
        : null;

    private static void Text(ref ProtoWriter writer, int field, string value) => ByteText.Write(value, writer.Reserve(field, ByteText.ByteCount(value)));

    private static void Flag(ref ProtoWriter writer, int field, bool? value)
    {
        if (value is { } isSet)
        {
            writer.RequiredVarintField(field, isSet ? 1UL : 0UL);
        }
    }
}
