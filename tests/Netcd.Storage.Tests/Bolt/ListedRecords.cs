using Netcd.Storage.Bolt.Tree;

namespace Netcd.Storage.Tests.Bolt;

/// <summary>Sorted records from a list.</summary>
internal sealed class ListedRecords(IReadOnlyList<(byte[] Key, byte[] Value)> records) : ISortedRecords
{
    public int Count => records.Count;

    public (int Key, int Value) SizesOf(int index) => (records[index].Key.Length, records[index].Value.Length);

    public void WriteKey(int index, Span<byte> destination) => records[index].Key.CopyTo(destination);

    public ReadOnlySpan<byte> Value(int index) => records[index].Value;
}
