using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Storage.Disk.Memory;

namespace Netcd.Storage.Tests.Bolt;

public sealed class PutAllTests
{
    [Theory]
    [InlineData(0, 5)]
    [InlineData(0, 3000)]
    [InlineData(3, 3000)]
    [InlineData(3000, 3000)]
    public void File_is_the_same_as_with_single_puts(int existing, int added)
    {
        List<(byte[] Key, byte[] Value)> records = Records(existing, added);

        byte[] together = FileAfter(existing, bucket => bucket.PutAll(new ListedRecords(records)));
        byte[] singly = FileAfter(existing, bucket => records.ForEach(record => bucket.Put(record.Key, record.Value)));

        Assert.Equal(singly, together);
    }

    [Fact]
    public void Ascending_records_are_not_copied_into_the_transaction()
    {
        using BoltDatabase database = BoltTest.Open(BoltTest.NewDisk());
        var records = new ListedRecords(Records(0, 3000));
        using WriteTransaction write = database.BeginWrite();
        WriteBucket bucket = write.CreateBucket("b"u8);

        long before = GC.GetAllocatedBytesForCurrentThread();
        bucket.PutAll(records);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 4096);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Records_follow_whatever_deletions_leave_of_the_tree(bool deletesFirst)
    {
        // Some of these counts leave a single unchanged leaf, which becomes the root.
        for (int kept = 0; kept < 130; kept++)
        {
            using BoltDatabase database = BoltTest.Open(BoltTest.NewDisk());
            List<(byte[] Key, byte[] Value)> old = Records(0, 130), added = Records(130, 130);
            BoltTest.Update(database, write => write.CreateBucket("b"u8).PutAll(new ListedRecords(old)));

            BoltTest.Update(database, write =>
            {
                WriteBucket bucket = write.GetOrCreateBucket("b"u8);
                bucket.PutAll(new ListedRecords(deletesFirst ? [] : added));
                old[kept..].ForEach(record => Assert.True(bucket.Delete(record.Key)));
                bucket.PutAll(new ListedRecords(deletesFirst ? added : []));
            });

            AssertHolds(database, [.. old[..kept], .. added]);
        }
    }

    [Theory]
    [InlineData("get")]
    [InlineData("cursor")]
    [InlineData("delete")]
    [InlineData("put")]
    [InlineData("overlap")]
    public void Transaction_sees_and_changes_its_own_records(string operation)
    {
        using BoltDatabase database = BoltTest.Open(BoltTest.NewDisk());
        List<(byte[] Key, byte[] Value)> expected = Records(0, 200);

        BoltTest.Update(database, write =>
        {
            WriteBucket bucket = write.CreateBucket("b"u8);
            BoltCursor cursor = bucket.OpenCursor();
            bucket.PutAll(new ListedRecords([.. expected]));
            byte[] key = expected[0].Key;
            switch (operation)
            {
                case "get":
                    Assert.True(bucket.TryGet(key, out ReadOnlySpan<byte> value));
                    Assert.Equal(expected[0].Value, value.ToArray());
                    break;
                case "cursor":
                    Assert.True(cursor.Last() && cursor.Key.SequenceEqual(expected[^1].Key));
                    break;
                case "delete":
                    Assert.True(bucket.Delete(key));
                    expected.RemoveAt(0);
                    break;
                case "put":
                    expected[0] = (key, [7]);
                    bucket.Put(key, [7]);
                    break;
                default:
                    expected = [.. expected[..199], .. Records(199, 200)];
                    bucket.PutAll(new ListedRecords(expected[199..]));
                    break;
            }
        });

        AssertHolds(database, expected);
    }

    [Fact]
    public void Invalid_key_is_refused_before_anything_is_put()
    {
        using BoltDatabase database = BoltTest.Open(BoltTest.NewDisk());
        using WriteTransaction write = database.BeginWrite();
        WriteBucket bucket = write.CreateBucket("b"u8);
        var records = new ListedRecords([([0], [1]), ([.. Enumerable.Repeat((byte)1, 32769)], [2])]);

        Assert.Throws<ArgumentException>(() => bucket.PutAll(records));

        Assert.False(bucket.OpenCursor().First());
    }

    private static void AssertHolds(BoltDatabase database, List<(byte[] Key, byte[] Value)> records)
    {
        var bucket = new ModelBucket();
        records.ForEach(record => bucket.Values[record.Key] = record.Value);
        var root = new ModelBucket();
        root.Buckets.Add([.. "b"u8], bucket);
        using ReadTransaction read = database.BeginRead();
        root.AssertEqual(read.Root);
        Assert.Empty(database.Check());
    }

    private static List<(byte[] Key, byte[] Value)> Records(int first, int count)
    {
        var random = new Random(first);
        return [.. Enumerable.Range(first, count).Select(number =>
        {
            byte[] value = new byte[number % 500 == 499 ? 300_000 : random.Next(150)];
            random.NextBytes(value);
            return (BoltTest.Key(number), value);
        })];
    }

    private static byte[] FileAfter(int existing, Action<WriteBucket> change)
    {
        MemoryDisk disk = BoltTest.NewDisk();
        using (BoltDatabase database = BoltTest.Open(disk))
        {
            var old = new ListedRecords(Records(0, existing));
            BoltTest.Update(database, write => write.CreateBucket("b"u8).PutAll(old));
            BoltTest.Update(database, write => change(write.GetOrCreateBucket("b"u8)));
            Assert.Empty(database.Check());
        }

        using IDiskFile file = disk.Open(BoltTest.File, OpenMode.Read);
        byte[] content = new byte[file.Length];
        file.Read(content, 0);
        return content;
    }
}
