using System.Runtime.InteropServices;

namespace Netcd.Core.State.Backend;

/// <summary>One buffered record of the <c>key</c> bucket, packed into 24 bytes.</summary>
/// <param name="revision">Its key.</param>
/// <param name="isTombstone">Whether it is a deletion.</param>
/// <param name="chunk">
/// The number of the chunk that holds the value. It is not a reference, so the garbage collector does not have to scan
/// the entries.
/// </param>
/// <param name="offset">Where the value starts, which is within the first 64 KiB of the chunk.</param>
/// <param name="length">Length of the value in bytes.</param>
[StructLayout(LayoutKind.Auto)]
internal readonly struct RevisionEntry(Revision revision, bool isTombstone, int chunk, int offset, int length)
{
    private readonly long _main = revision.Main;
    private readonly int _sub = checked((int)revision.Sub);

    // An empty value may start at the end of a full chunk.
    private readonly ushort _offset = length == 0 ? default : checked((ushort)offset);

    public Revision Revision => new(_main, _sub);

    public bool IsTombstone { get; } = isTombstone;

    public int Chunk { get; } = chunk;

    public int Offset => _offset;

    public int Length { get; } = length;
}
