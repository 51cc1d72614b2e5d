using System.Buffers.Binary;

namespace Netcd.Core.State.V2;

/// <summary>
/// Encodes a v2 request for a continuous backup, as the name of a meta key that never exists. The backup records the
/// deletion of that key, so earlier releases restore it without an effect.
/// </summary>
internal static class V2Change
{
    private const byte Mark = 1;
    private const int HeadBytes = 2 + sizeof(ulong);

    /// <summary>Encodes a request that has changed the store.</summary>
    /// <param name="request">The request.</param>
    /// <param name="index">The index of the store before it. Changes of members also raise that index.</param>
    /// <param name="changesDirectories">The rule by which it was executed.</param>
    public static byte[] Encode(V2Request request, ulong index, bool changesDirectories)
    {
        Span<byte> head = [Mark, changesDirectories ? (byte)1 : (byte)0, 0, 0, 0, 0, 0, 0, 0, 0];
        BinaryPrimitives.WriteUInt64LittleEndian(head[2..], index);
        return [.. head, .. V2RequestCodec.Encode(request)];
    }

    /// <summary>Executes the request, unless the store has its effect already.</summary>
    /// <remarks>A store that was read with a function that replaces its values needs the same one here.</remarks>
    /// <returns>False if the key is no such request.</returns>
    public static bool TryApply(ReadOnlySpan<byte> key, V2Store store, Func<string, string>? replace = null)
    {
        if (key.Length <= HeadBytes || key[0] != Mark || !V2RequestCodec.TryDecode(key[HeadBytes..], out var request))
        {
            return false;
        }

        ulong index = BinaryPrimitives.ReadUInt64LittleEndian(key[2..]);
        if (index >= store.Index)
        {
            store.SkipTo(index);
            request = replace is null
                ? request
                : request with { Value = replace(request.Value), PrevValue = replace(request.PrevValue) };
            V2Executor.Execute(store, request, now: 0, changesDirectories: key[1] == 1);
        }

        return true;
    }
}
