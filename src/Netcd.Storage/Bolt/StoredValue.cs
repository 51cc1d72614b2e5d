namespace Netcd.Storage.Bolt;

/// <summary>The location of a value in the database file.</summary>
/// <param name="Offset">The position of its first byte, which is never 0.</param>
/// <param name="Length">Its size in bytes.</param>
internal readonly record struct StoredValue(long Offset, int Length);
