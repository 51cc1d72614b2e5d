namespace Netcd.Storage;

/// <summary>A read within <see cref="CachedReads"/> needs the disk. Nothing is wrong with the database.</summary>
internal sealed class PageNotCachedException() : Exception("a database page is not in memory");
