using Netcd.Storage.Bolt.Checksums;
using Netcd.Storage.Bolt.Paging;
using Netcd.Storage.Bolt.Space;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Storage.Bolt;

/// <summary>Locks, creates and loads the database file.</summary>
internal sealed partial class BoltDatabase
{
    /// <summary>Opens a database. Unless it is opened read-only, a missing or empty file is created.</summary>
    /// <exception cref="InvalidDatabaseException">The file is not a valid database.</exception>
    /// <exception cref="DatabaseLockedException">Another process has it open.</exception>
    /// <exception cref="FileNotFoundException">The file is missing and the options are read-only.</exception>
    public static BoltDatabase Open(IDisk disk, string path, BoltOptions options, ILog log)
    {
        CheckOptions(options);
        var file = new RefCounted<IDiskFile>(disk.Open(path, options.ReadOnly ? OpenMode.Read : OpenMode.OpenOrCreate));
        try
        {
            Lock(file.Value, options);
            if (!options.ReadOnly && InitialPages.IsUnfinished(file.Value, options.PageSize))
            {
                InitialPages.Create(disk, file.Value, options.PageSize, !options.NoSync);
            }

            return Load(disk, file, MetaPages.Choose(file.Value), options, log);
        }
        catch
        {
            file.Release();
            throw;
        }
    }

    /// <summary>
    /// Returns whether nothing was ever stored at a path, because the file is missing, is empty or was never completely
    /// created. It does not change the file.
    /// </summary>
    public static bool IsBlank(IDisk disk, string path)
    {
        if (!disk.FileExists(path))
        {
            return true;
        }

        using IDiskFile file = disk.Open(path, OpenMode.Read);
        return InitialPages.IsUnfinished(file, new BoltOptions().PageSize);
    }

    /// <summary>Returns whether netcd made the last commit. It reads only the meta pages, and needs no lock.</summary>
    internal static bool IsOfNetcd(IDisk disk, string path)
    {
        using IDiskFile file = disk.Open(path, OpenMode.Read);
        return MetaPages.Choose(file) is { Digest: not null } or { Stamp: not 0 };
    }

    /// <summary>Maps a file with room to grow, or with less room if the address space is limited (ulimit -v).</summary>
    private static RefCounted<IFileMapping> Map(IDiskFile file, long length, long reserve, int pageSize)
    {
        long modest = length + (length / 4);
        try
        {
            return new(file.Map(RoundUp(Math.Max(length, reserve), pageSize)));
        }
        catch (IOException) when (reserve > modest)
        {
            return new(file.Map(RoundUp(modest, pageSize)));
        }
    }

    private static BoltDatabase Load(IDisk disk, RefCounted<IDiskFile> file, Meta meta, BoltOptions options, ILog log)
    {
        RefCounted<IFileMapping> mapping = Map(file.Value, file.Value.Length, options.ReservedMapSize, meta.PageSize);
        try
        {
            var snapshot = new Snapshot(meta, file, mapping, 0)
            {
                Lookups = LookupsFor(file.Value, meta, options),
                Probe = new PageProbe(file.Value, meta) { TrustsCache = !options.ReadOnly },
            };
            try
            {
                bool isComputed = false;
                ChecksumLedger? ledger = options.Checksums && !(options.ReadOnly && meta.Digest is null)
                    ? ChecksumLoader.Load(disk, snapshot, options, log, out isComputed)
                    : null;
                bool stored = meta.FreelistPage != PageLayout.NoFreelist;
                PageBitmap? free =
                    ledger?.Used.Complement(meta.HighWater) ?? (stored ? FreelistPage.Read(snapshot) : null);
                FreeSpace? space = null;
                if (!options.ReadOnly)
                {
                    free ??= ReachablePages.FindFree(snapshot, meta.Stamp != 0 ? options.FlatBucket : null);
                    space = new FreeSpace(free);
                }

                var current = new Snapshot(meta, file, mapping, free?.Count ?? 0)
                {
                    Lookups = snapshot.Lookups,
                    Checksums = ledger?.Sums,
                    Probe = snapshot.Probe,
                };
                var database = new BoltDatabase(disk, file, mapping, current, space, ledger, options, log);
                if (isComputed)
                {
                    database.SaveChecksums(isWhole: true);
                }

                return database;
            }
            finally
            {
                snapshot.Release();
            }
        }
        catch (InvalidDatabaseException e)
        {
            mapping.Release();
            throw new InvalidDatabaseException($"{file.Value.Path} is not a valid database: {e.Message}");
        }
        catch
        {
            mapping.Release();
            throw;
        }
    }

    private static LookupReads? LookupsFor(IDiskFile file, Meta meta, BoltOptions options) =>
        (long)meta.HighWater * meta.PageSize < options.LargeSize ? null : new LookupReads(file, meta.PageSize);

    private static void Lock(IDiskFile file, BoltOptions options)
    {
        for (int attempt = 1; !file.TryLock(LockKind.Flock, exclusive: !options.ReadOnly); attempt++)
        {
            if (options.RetryLock is null || !options.RetryLock(attempt))
            {
                throw new DatabaseLockedException(file.Path);
            }
        }
    }

    private static void CheckOptions(BoltOptions options)
    {
        int size = options.PageSize;
        if (size is < PageLayout.MinPageSize or > PageLayout.MaxPageSize || (size & (size - 1)) != 0)
        {
            throw new ArgumentException(
                $"page size {size} is not a power of two from {PageLayout.MinPageSize} to {PageLayout.MaxPageSize}",
                nameof(options));
        }
    }

    private static long RoundUp(long value, long step) => (value + step - 1) / step * step;
}
