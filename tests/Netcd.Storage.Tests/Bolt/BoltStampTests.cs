using Netcd.Storage.Bolt;
using Netcd.Storage.Disk.Memory;

namespace Netcd.Storage.Tests.Bolt;

/// <summary>Stamped files, whose free pages are found without reading all leaves.</summary>
public class BoltStampTests
{
    private static readonly BoltOptions Options = BoltTest.Options with { PageSize = 1024, FlatBucket = "key"u8.ToArray() };

    [Theory]
    [InlineData(1, 50)]
    [InlineData(2, 600)]
    [InlineData(3, 4000)]
    public void Every_page_is_used_or_free_after_each_opening(int seed, int largestValue)
    {
        var random = new Random(seed);
        MemoryDisk disk = BoltTest.NewDisk();
        for (ulong round = 0; round < 30; round++)
        {
            using BoltDatabase database = BoltTest.Open(disk, Options);
            Assert.Equal(round, database.StoredStamp);
            Assert.Empty(database.Check());
            database.Stamp = round + 1;
            BoltTest.Update(database, write =>
            {
                WriteBucket bucket = write.GetOrCreateBucket(round % 5 == 4 ? "other"u8 : "key"u8);
                for (int i = 0, gap = random.Next(3000); i <= 10 * (int)round; i++)
                {
                    bucket.Put(BoltTest.Key(random.Next(3000)), new byte[random.Next(largestValue)]);
                    bucket.Delete(BoltTest.Key(gap + i));
                }
            });
        }
    }

    [Fact]
    public void An_image_has_no_stamp_and_all_its_pages_are_checked()
    {
        const int leaf = 302;
        MemoryDisk disk = BoltTest.NewDisk();
        using var image = new MemoryStream();
        using (BoltDatabase database = BoltTest.Open(disk, Options))
        {
            database.Stamp = 7;
            BoltTest.Update(database, static write => Enumerable.Range(0, 2000).ToList().ForEach(i => write.GetOrCreateBucket("key"u8).Put(BoltTest.Key(i), new byte[200])));
            using ReadTransaction read = database.BeginRead();
            read.WriteTo(image);
        }

        disk.Corrupt(BoltTest.File, leaf * Options.PageSize);
        using (BoltDatabase stamped = BoltTest.Open(disk, Options))
        {
            Assert.NotEmpty(stamped.Check());
        }

        disk.WriteFile(BoltTest.File, image.ToArray());
        disk.Corrupt(BoltTest.File, leaf * Options.PageSize);
        Assert.Throws<InvalidDatabaseException>(() => BoltTest.Open(disk, Options));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(8)]
    [InlineData(11)]
    [InlineData(12)]
    public void A_damaged_leaf_header_of_a_stamped_image_is_found_on_arrival(int headerByte)
    {
        using BoltDatabase source = BoltTest.Open(BoltTest.NewDisk(), Options);
        source.Stamp = 7;
        BoltTest.Update(source, static write => Enumerable.Range(0, 2000).ToList().ForEach(i => write.GetOrCreateBucket("key"u8).Put(BoltTest.Key(i), new byte[200])));
        using ReadTransaction read = source.BeginRead();
        byte[] image = new byte[read.Size];
        read.ReadImage(0, image, keepsStamp: true);
        Receive();
        image[(302 * Options.PageSize) + headerByte] ^= 0x10;
        Assert.Throws<InvalidDatabaseException>(Receive);

        void Receive()
        {
            ArrivingImage arriving = ArrivingImage.TryBegin(image)!;
            arriving.Observe(image, 0);
            MemoryDisk disk = BoltTest.NewDisk();
            disk.WriteFile(BoltTest.File, image);
            using BoltDatabase stored = BoltTest.Open(disk, Options with { ReadOnly = true });
            arriving.CheckRest(stored, Options.FlatBucket!);
        }
    }
}
