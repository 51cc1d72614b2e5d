namespace Netcd.Storage.Wal;

/// <summary>
/// A Raft entry read from the WAL. <see cref="Data"/> is a slice of a buffer that neighboring entries share.
/// </summary>
/// <param name="Type">The Raft entry type: 0 for normal, 1 for a conf change, 2 for a v2 conf change.</param>
/// <param name="Term">Term in which it was proposed.</param>
/// <param name="Index">Position in the log.</param>
/// <param name="Data">The payload, which is empty for a new leader's first entry.</param>
internal readonly record struct WalEntry(int Type, ulong Term, ulong Index, ReadOnlyMemory<byte> Data);
