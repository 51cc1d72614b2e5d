namespace Netcd.Storage.Wal;

/// <summary>A position between two records of a WAL.</summary>
/// <param name="Sequence">The sequence number of the segment.</param>
/// <param name="FirstIndex">The index in the name of that segment.</param>
/// <param name="Offset">The byte offset in the segment.</param>
internal readonly record struct WalPosition(ulong Sequence, ulong FirstIndex, long Offset);
