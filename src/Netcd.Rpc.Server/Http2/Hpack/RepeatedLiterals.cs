namespace Netcd.Rpc.Http2.Hpack;

/// <summary>
/// The first literal headers of a connection's last request, encoded and decoded. Clients that keep headers out of the dynamic table, as .NET does
/// with all and nghttp2 with the path, send the same bytes again and again. Not thread-safe.
/// </summary>
internal sealed class RepeatedLiterals
{
    private const int Slots = 6;
    private const int SlotBytes = 64;

    private readonly byte[] _encoded = new byte[Slots * SlotBytes];
    private readonly (int Length, HeaderField Field)[] _known = new (int, HeaderField)[Slots];

    /// <summary>Takes the header at a position of a block if it is the known one.</summary>
    /// <param name="slot">How many literals came before it in the block.</param>
    /// <param name="block">The block.</param>
    /// <param name="at">The position; moved behind the header.</param>
    /// <param name="field">The header.</param>
    public bool TryTake(int slot, ReadOnlySpan<byte> block, ref int at, out HeaderField field)
    {
        (int length, field) = slot < Slots ? _known[slot] : default;
        bool isSame = length > 0 && block[at..].StartsWith(_encoded.AsSpan(slot * SlotBytes, length));
        at += isSame ? length : 0;
        return isSame;
    }

    /// <summary>Remembers a header whose meaning does not depend on the dynamic table.</summary>
    public void Keep(int slot, ReadOnlySpan<byte> encoded, in HeaderField field)
    {
        if (slot < Slots && encoded.TryCopyTo(_encoded.AsSpan(slot * SlotBytes, SlotBytes)))
        {
            _known[slot] = (encoded.Length, field);
        }
    }
}
