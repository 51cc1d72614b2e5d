using System.Buffers.Binary;
using Netcd.Storage;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk.Memory;
using Netcd.Telemetry.Logging;

namespace Netcd.Fuzz.Targets;

/// <summary>The input is a bbolt file, whose meta checksums are repaired. It is checked, read and written.</summary>
internal sealed class BoltTarget : FuzzTarget
{
    private const int PageSize = 1024;

    private static readonly BoltOptions Writable = new()
    {
        PageSize = PageSize,
        NoSync = true,
        GrowthStep = 0,
        FlatBucket = "key"u8.ToArray(),
    };

    protected override long FixedAllowance => 8 << 20;

    protected override long AllowancePerByte => 1024;

    public override IEnumerable<byte[]> Seeds() =>
        [Seed(Writable, 0), Seed(Writable, 7), Seed(Writable with { NoFreelistSync = false }, 0)];

    protected override bool Run(byte[] input)
    {
        var disk = new MemoryDisk();
        byte[] file = Repaired(input);
        disk.WriteFile("/db", file);
        bool isIntact = false;
        Accepts<InvalidDatabaseException>(() =>
        {
            using var database = BoltDatabase.Open(disk, "/db", Writable with { ReadOnly = true }, NullLog.Instance);
            using ReadTransaction read = database.BeginRead();

            // The tools read files without checking them first, so each step also runs after another has failed.
            Accepts<InvalidDatabaseException>(() => isIntact = database.Check().Count == 0);
            bool isReadable = Accepts<InvalidDatabaseException>(() => Walk(read.Root, 0))
                & Accepts<InvalidDatabaseException>(() => read.Root.Measure())
                & Accepts<InvalidDatabaseException>(() => read.FindFreePages())
                & Accepts<InvalidDatabaseException>(
                    () => BoltCompactor.Copy(read, disk, "/copy", Writable, NullLog.Instance));
            Accepts<InvalidDatabaseException>(() => Defragment(read, disk));
            Require(isReadable || !isIntact, "the check passed a file that cannot be read");
            for (ulong id = 0; id < read.PageCount; id++)
            {
                Accepts<InvalidDatabaseException>(() => Inspect(read, id));
            }

            if (ArrivingImage.TryBegin(file) is { } image)
            {
                image.Observe(file, 0);
                image.CheckRest(database, Writable.FlatBucket!);
            }
        });
        bool isWritable = Accepts<InvalidDatabaseException>(() => Write(disk, isIntact));
        Require(isWritable || !isIntact, "the check passed a file that cannot be written");
        return isIntact;
    }

    private static void Defragment(ReadTransaction read, MemoryDisk disk)
    {
        using var target = BoltDatabase.Open(disk, "/defragmented", Writable, NullLog.Instance);
        var copy = new OnlineCopy(target, Writable.FlatBucket!);
        for (int step = 0; !copy.Continue(read, 500); step++)
        {
            Require(step < read.Size / 64, "defragmentation does not end");
        }
    }

    private static void Inspect(ReadTransaction read, ulong id)
    {
        read.DescribePage(id);
        BoltPageImage page = read.ReadPage(id);
        page.ReadMeta();
        page.ReadElements();
        page.ReadFreelist();
    }

    private static void Walk(ReadBucket bucket, int depth)
    {
        BoltCursor cursor = bucket.OpenCursor();
        for (bool has = cursor.First(); has; has = cursor.Next())
        {
            if (!cursor.IsBucket)
            {
                _ = cursor.Value;
                bucket.TryGet(cursor.Key, out _);
            }
            else if (depth < 2 && bucket.TryGetBucket(cursor.Key, out ReadBucket nested))
            {
                Walk(nested, depth + 1);
            }
        }

        for (bool has = cursor.Seek([9]) || cursor.Last(); has; has = cursor.Prev())
        {
            _ = cursor.Key;
        }
    }

    private static void Write(MemoryDisk disk, bool wasIntact)
    {
        using var database = BoltDatabase.Open(disk, "/db", Writable, NullLog.Instance);
        using (WriteTransaction write = database.BeginWrite())
        {
            if (write.TryGetBucket("key"u8, out WriteBucket? keys))
            {
                // A key that names a bucket is the caller's error, not damage.
                for (byte key = 0; key < 8 && !keys.TryGetBucket([key], out _); key++)
                {
                    keys.Delete([key]);
                }

                if (!keys.TryGetBucket("new"u8, out _))
                {
                    keys.Put("new"u8, new byte[700]);
                }
            }

            if (write.TryGetBucket("outer"u8, out _))
            {
                write.DeleteBucket("outer"u8);
            }

            try
            {
                write.Commit();
            }
            catch (DatabaseFailedException e) when (e.InnerException is InvalidDatabaseException damage)
            {
                throw damage;
            }
        }

        Require(!wasIntact || database.Check().Count == 0, "a commit damaged an intact file");
    }

    private static byte[] Seed(BoltOptions options, ulong stamp)
    {
        var disk = new MemoryDisk();
        using (var database = BoltDatabase.Open(disk, "/db", options, NullLog.Instance))
        {
            using WriteTransaction write = database.BeginWrite();
            WriteBucket keys = write.CreateBucket("key"u8);
            for (byte key = 0; key < 12; key++)
            {
                keys.Put([key], new byte[key == 11 ? PageSize : 80]);
            }

            write.CreateBucket("meta"u8).Put("a"u8, "b"u8);
            write.CreateBucket("outer"u8).CreateBucket("inner"u8).Put("c"u8, "d"u8);
            database.Stamp = stamp;
            write.Commit();
        }

        return disk.ReadFile("/db");
    }

    private static byte[] Repaired(byte[] input)
    {
        byte[] file = [.. input];
        for (int meta = 0; meta + 80 <= file.Length && meta <= 4 * PageSize; meta = Math.Max(2 * meta, PageSize))
        {
            if (BinaryPrimitives.ReadUInt32LittleEndian(file.AsSpan(meta + 16)) == 0xED0CDAED)
            {
                // The checksum is 64-bit FNV-1a.
                ulong hash = file.Skip(meta + 16).Take(56)
                    .Aggregate(14695981039346656037, (sum, next) => (sum ^ next) * 1099511628211);
                BinaryPrimitives.WriteUInt64LittleEndian(file.AsSpan(meta + 72), hash);
            }
        }

        return file;
    }
}
