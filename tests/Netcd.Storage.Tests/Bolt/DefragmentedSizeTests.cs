using Netcd.Storage.Bolt;
using Netcd.Storage.Disk.Memory;
using Netcd.Telemetry.Logging;

namespace Netcd.Storage.Tests.Bolt;

public sealed class DefragmentedSizeTests
{
    private const int RequestLimit = 1536 << 10;
    private const int Slack = 64 << 10;

    public static TheoryData<int> Seeds { get; } = [.. Enumerable.Range(0, 44)];

    [Theory]
    [MemberData(nameof(Seeds))]
    public void A_copy_has_almost_no_free_pages_for_values_of_any_size(int seed)
    {
        // Every second seed halves the largest value, down to zero. Odd seeds mix it with smaller ones.
        var random = new Random(seed);
        int largest = RequestLimit >> (seed / 2);
        MemoryDisk disk = BoltTest.NewDisk();
        using BoltDatabase source = BoltTest.Open(disk);
        var model = new ModelBucket();
        long data = 0;
        BoltTest.Update(source, transaction =>
        {
            for (int i = 0; i < 3000 && data < (2 << 20) + (5L * largest); i++)
            {
                byte[] value = new byte[seed % 2 == 0 ? largest : random.Next(largest + 1) >> random.Next(3)];
                value.AsSpan().Fill((byte)i);
                transaction.GetOrCreateBucket("key"u8).Put(BoltTest.Key(i), value);
                model.Values.Add(BoltTest.Key(i), value);
                data += 33 + value.Length;
            }
        });

        using ReadTransaction read = source.BeginRead();
        using BoltDatabase online = BoltDatabase.Open(disk, "/data/online", BoltTest.Options, NullLog.Instance);
        var copy = new OnlineCopy(online, "key"u8.ToArray());
        while (!copy.Continue(read, random.Next(1, 1 << 20)))
        {
        }

        BoltCompactor.Copy(read, disk, "/data/offline", BoltTest.Options, NullLog.Instance);
        using BoltDatabase offline = BoltDatabase.Open(disk, "/data/offline", BoltTest.Options, NullLog.Instance);

        Assert.All([online, offline], database =>
        {
            Assert.InRange(database.Size, data, Math.Min(source.Size, database.SizeInUse) + Slack);
            Assert.InRange(database.Size, data, Math.Min(2 * data, data + (4096L * model.Values.Count)) + Slack);
            Assert.Empty(database.Check());
            using ReadTransaction copied = database.BeginRead();
            Assert.True(copied.TryGetBucket("key"u8, out ReadBucket bucket));
            model.AssertEqual(bucket);
        });
    }
}
