using Netcd.Storage.Bolt.Tree;

namespace Netcd.Core.State.Backend;

/// <summary>Presents a frozen buffer as the records of the <c>key</c> bucket.</summary>
internal sealed class RevisionRecords(RevisionBuffer buffer) : ISortedRecords
{
    public int Count { get; } = buffer.Count;

    public (int Key, int Value) SizesOf(int index)
    {
        ref readonly RevisionEntry entry = ref buffer[index];
        return (entry.IsTombstone ? RevisionKey.TombstoneLength : RevisionKey.Length, entry.Length);
    }

    public void WriteKey(int index, Span<byte> destination)
    {
        ref readonly RevisionEntry entry = ref buffer[index];
        RevisionKey.Write(destination, entry.Revision, entry.IsTombstone);
    }

    public ReadOnlySpan<byte> Value(int index) => buffer.Value(index);
}
