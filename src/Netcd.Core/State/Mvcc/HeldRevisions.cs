using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc.Index;
using Netcd.Primitives.Protobuf;

namespace Netcd.Core.State.Mvcc;

/// <summary>
/// A list that the index cannot provide again, because it is sorted or belongs to a write. Each revision is stored as
/// its distance from the previous one, which usually takes two to four bytes.
/// </summary>
internal sealed class HeldRevisions : IRevisionSource
{
    private byte[] _packed;
    private int _position;
    private long _main;

    public HeldRevisions(ReadOnlySpan<Revision> revisions)
    {
        int size = 0;
        for (int i = 0; i < revisions.Length; i++)
        {
            size += ProtoSize.Varint(DistanceOf(revisions, i)) + ProtoSize.Varint((ulong)revisions[i].Sub);
        }

        var writer = new ProtoWriter(_packed = new byte[size]);
        for (int i = 0; i < revisions.Length; i++)
        {
            writer.Varint(DistanceOf(revisions, i));
            writer.Varint((ulong)revisions[i].Sub);
        }
    }

    /// <inheritdoc/>
    public long HeldBytes => _packed.Length;

    /// <inheritdoc/>
    public bool TryRead(in ReadState state, ref RevisionList batch)
    {
        ReadOnlySpan<byte> rest = _packed.AsSpan(_position);
        while (batch.Count < RangeOrder.StepKeys
            && ProtoReader.TryVarint(ref rest, out ulong distance) && ProtoReader.TryVarint(ref rest, out ulong sub))
        {
            _main += (long)(distance >> 1) ^ -(long)(distance & 1);
            batch.Add(new Revision(_main, (long)sub));
        }

        _position = _packed.Length - rest.Length;
        return batch.Count > 0;
    }

    /// <inheritdoc/>
    public void Rewind() => (_position, _main) = (0, 0);

    /// <inheritdoc/>
    public void Dispose() => (_packed, _position) = ([], 0);

    // The sign moves to the lowest bit, as in protobuf's zigzag encoding.
    private static ulong DistanceOf(ReadOnlySpan<Revision> revisions, int i)
    {
        long distance = revisions[i].Main - (i == 0 ? 0 : revisions[i - 1].Main);
        return (ulong)((distance << 1) ^ (distance >> 63));
    }
}
