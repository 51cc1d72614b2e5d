using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Storage.Disk.Memory;

namespace Netcd.Storage.Tests.Bolt;

/// <summary>Damage is noticed before it is used, and an outdated checksum file is not taken for damage.</summary>
public class BoltChecksumTests
{
    private const string Sums = "/data/sums";
    private const int PageSize = 1024;

    private static readonly BoltOptions Plain = BoltTest.Options with { PageSize = PageSize };
    private static readonly BoltOptions Options = Plain with { Checksums = true, ChecksumPath = Sums };

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void No_flipped_bit_changes_what_is_read(bool hasChecksumFile)
    {
        MemoryDisk intact = Filled(out string expected);
        var random = new Random(1);
        int noticed = 0;
        for (int offset = 2 * PageSize; offset < SizeOf(intact); offset += random.Next(1, 400))
        {
            MemoryDisk disk = intact.Clone();
            disk.Corrupt(BoltTest.File, offset, (byte)(1 << random.Next(8)));
            disk.Delete(hasChecksumFile ? "/data/none" : Sums);
            try
            {
                using BoltDatabase database = BoltTest.Open(disk, Options);
                Assert.Equal(expected, Content(database));
            }
            catch (InvalidDatabaseException)
            {
                noticed++;
            }
        }

        Assert.True(noticed > 100, $"{noticed} flips were in use");
    }

    [Theory]
    [InlineData("missing")]
    [InlineData("older")]
    [InlineData("damaged")]
    [InlineData("other program")]
    public void A_checksum_file_that_does_not_fit_is_rebuilt(string how)
    {
        MemoryDisk disk = Filled(out _);
        byte[] older = disk.ReadFile(Sums);
        string expected;
        using (BoltDatabase database = BoltTest.Open(disk, how == "other program" ? Plain : Options))
        {
            Change(database, new Random(2));
            expected = Content(database);
        }

        byte[] current = disk.ReadFile(Sums);
        current[12] ^= 1;
        disk.Delete(Sums);
        if (how != "missing")
        {
            disk.WriteFile(Sums, how == "damaged" ? current : older);
        }

        using (BoltDatabase database = BoltTest.Open(disk, Options))
        {
            Assert.Equal(expected, Content(database));
            Assert.Empty(database.Check());
            database.BeginWrite().Commit();
        }

        DamageValue(disk);
        using BoltDatabase damaged = BoltTest.Open(disk, Options);
        Assert.NotNull(Assert.Throws<InvalidDatabaseException>(() => Content(damaged)).DamagedPage);
    }

    [Fact]
    public void A_power_cut_at_any_point_is_not_taken_for_damage()
    {
        MemoryDisk intact = Filled(out _);
        for (int seed = 0; seed < 60; seed++)
        {
            MemoryDisk disk = intact.Clone();
            var random = new Random(seed);
            disk.CrashAtEffect = disk.Effects + 1 + seed;
            Assert.ThrowsAny<IOException>(() =>
            {
                using BoltDatabase database = BoltTest.Open(disk, Options);
                for (int i = 0; i < 100; i++)
                {
                    Change(database, random);
                }
            });
            disk.Crash(random);
            using BoltDatabase again = BoltTest.Open(disk, Options);
            Assert.Empty(again.Check());
        }
    }

    [Fact]
    public void A_page_that_passed_is_verified_again_after_it_is_forgotten()
    {
        MemoryDisk disk = Filled(out string expected);
        var reported = new List<ulong?>();
        using BoltDatabase database = BoltTest.Open(disk, Options with { OnDamage = e => reported.Add(e.DamagedPage) });
        Assert.Equal(expected, Content(database));

        DamageValue(disk);
        database.ForgetVerifiedPages();

        Assert.Equal([Assert.Throws<InvalidDatabaseException>(() => Content(database)).DamagedPage], reported);
    }

    [Theory]
    [InlineData(100)]
    [InlineData(PageSize)]
    [InlineData(5000)]
    public void An_image_is_verified_in_parts_of_any_size(int partBytes)
    {
        MemoryDisk disk = Filled(out string expected);
        using BoltDatabase database = BoltTest.Open(disk, Options);
        using ReadTransaction image = database.BeginImage();
        MemoryDisk copy = BoltTest.NewDisk();
        copy.WriteFile(BoltTest.File, Read(image, partBytes));
        using BoltDatabase restored = BoltTest.Open(copy, Options);
        Assert.Equal(expected, Content(restored));

        DamageValue(disk);

        Assert.Throws<InvalidDatabaseException>(() => Read(image, partBytes));
    }

    [Fact]
    public void An_image_that_changes_on_the_way_is_refused()
    {
        using BoltDatabase database = BoltTest.Open(Filled(out _), Options);
        using ReadTransaction image = database.BeginImage();
        MemoryDisk receiver = BoltTest.NewDisk();
        receiver.WriteFile(BoltTest.File, Read(image, PageSize));
        DamageValue(receiver);
        byte[] bytes = receiver.ReadFile(BoltTest.File);
        ArrivingImage arriving = ArrivingImage.TryBeginAny(bytes)!;
        arriving.Observe(bytes, 0);
        using BoltDatabase stored = BoltTest.Open(receiver, Plain with { ReadOnly = true });

        var refusal = Assert.Throws<InvalidDatabaseException>(() => arriving.Seal(receiver, stored, [1], Sums));

        Assert.Contains("checksum that the sender computed", refusal.Message);
    }

    [Fact]
    public void A_scrub_writes_again_what_memory_still_has_and_reports_the_rest()
    {
        MemoryDisk disk = Filled(out _);
        var reported = new List<ulong?>();
        using BoltDatabase database = BoltTest.Open(disk, Options with { OnDamage = e => reported.Add(e.DamagedPage) });
        MemoryDisk device = disk.Clone();
        int pages = DamageValue(device);
        using IDiskFile uncached = device.Open(BoltTest.File, OpenMode.Read);
        byte[] buffer = new byte[1 << 20];

        int rewritten = database.Scrub(uncached, 0, buffer);
        Assert.InRange(rewritten, 1, pages);
        Assert.Empty(reported);

        DamageValue(disk);
        Assert.Equal(0, database.Scrub(uncached, 0, buffer));
        Assert.Equal(rewritten, reported.Count);
    }

    [Fact]
    public void A_scrub_replaces_a_damaged_meta_page()
    {
        MemoryDisk disk = Filled(out string expected);
        using (BoltDatabase database = BoltTest.Open(disk, Options))
        {
            disk.Corrupt(BoltTest.File, 40);
            disk.Corrupt(BoltTest.File, PageSize + 40);
            using IDiskFile uncached = disk.Open(BoltTest.File, OpenMode.Read);
            Assert.NotEqual(0, database.Scrub(uncached, 0, new byte[1 << 20]));
        }

        using BoltDatabase again = BoltTest.Open(disk, Options);
        Assert.Equal(expected, Content(again));
    }

    private static MemoryDisk Filled(out string content)
    {
        MemoryDisk disk = BoltTest.NewDisk();
        using BoltDatabase database = BoltTest.Open(disk, Options);
        var random = new Random(0);
        BoltTest.Update(database, static write => write.CreateBucket("inline"u8).Put("a"u8, "amount=1"u8));
        for (int i = 0; i < 5; i++)
        {
            Change(database, random);
        }

        content = Content(database);
        return disk;
    }

    private static void Change(BoltDatabase database, Random random) => BoltTest.Update(database, write =>
    {
        for (int i = 0; i < 20; i++)
        {
            write.GetOrCreateBucket("key"u8).Put(BoltTest.Key(random.Next(100)), new byte[random.Next(1500)]);
            write.GetOrCreateBucket("key"u8).Delete(BoltTest.Key(random.Next(100)));
        }
    });

    // Free pages hold older copies of the value, so all copies are changed.
    private static int DamageValue(MemoryDisk disk)
    {
        byte[] file = disk.ReadFile(BoltTest.File);
        int[] places = [.. Enumerable.Range(0, file.Length).Where(at => file.AsSpan(at).StartsWith("amount="u8))];
        Array.ForEach(places, at => disk.Corrupt(BoltTest.File, at + 7, 8));
        return places.Length;
    }

    private static long SizeOf(MemoryDisk disk) => disk.ReadFile(BoltTest.File).AsSpan().TrimEnd((byte)0).Length;

    private static byte[] Read(ReadTransaction image, int partBytes)
    {
        byte[] bytes = new byte[image.Size];
        for (int at = 0; at < bytes.Length; at += partBytes)
        {
            image.ReadSealedImage(at, bytes.AsSpan(at, Math.Min(partBytes, bytes.Length - at)), keepsStamp: false);
        }

        return bytes;
    }

    private static string Content(BoltDatabase database)
    {
        using ReadTransaction read = database.BeginRead();
        var text = new System.Text.StringBuilder();
        foreach (byte[] name in (byte[][])[[.. "inline"u8], [.. "key"u8]])
        {
            Assert.True(read.TryGetBucket(name, out ReadBucket bucket));
            bucket.ForEach((key, value, _) =>
            {
                text.Append(Convert.ToHexString(key)).Append(Convert.ToBase64String(value));
                return true;
            });
        }

        return text.ToString();
    }
}
