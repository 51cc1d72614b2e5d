namespace Netcd.Storage.Bolt.Tree;

/// <summary>Keys and values that are put together. The keys must be strictly ascending.</summary>
internal interface ISortedRecords
{
    /// <summary>The number of records.</summary>
    int Count { get; }

    /// <summary>Returns the lengths of a record's key and value.</summary>
    (int Key, int Value) SizesOf(int index);

    /// <summary>Writes a record's key to a span of exactly its length.</summary>
    void WriteKey(int index, Span<byte> destination);

    /// <summary>Returns a record's value.</summary>
    ReadOnlySpan<byte> Value(int index);
}
