using Netcd.Storage.Bolt;
using Netcd.Storage.Disk.Memory;
using Netcd.Telemetry.Logging;

namespace Netcd.Storage.Tests.Bolt;

/// <summary>The copy that defragmentation makes while the source accepts commits.</summary>
public sealed class OnlineCopyTests
{
    private static readonly byte[] Name = "key"u8.ToArray();

    [Theory]
    [InlineData(1, 1)]
    [InlineData(2, 3_000)]
    [InlineData(3, 100_000)]
    public void The_copy_contains_the_keys_that_were_appended_between_its_steps(int seed, int bytesPerStep)
    {
        MemoryDisk disk = BoltTest.NewDisk();
        using BoltDatabase source = BoltTest.Open(disk);
        using BoltDatabase target = BoltDatabase.Open(disk, "/data/copy", BoltTest.Options, NullLog.Instance);
        var random = new Random(seed);
        var keys = new ModelBucket();
        Append(600);

        var copy = new OnlineCopy(target, Name);
        int steps = 0;
        while (!Continue(copy, source, bytesPerStep))
        {
            Append(steps++ % 2);
        }

        Assert.True(steps > 1);
        Assert.Empty(target.Check());
        using ReadTransaction copied = target.BeginRead();
        Assert.True(copied.TryGetBucket(Name, out ReadBucket bucket));
        keys.AssertEqual(bucket);

        void Append(int count) => BoltTest.Update(source, transaction =>
        {
            for (int i = 0; i < count; i++)
            {
                // Some values are empty, and some need overflow pages or their own chunk of the writer's arena.
                byte[] value = new byte[random.Next(50) switch { < 5 => 0, 5 => 70_000, _ => random.Next(600) }];
                random.NextBytes(value);
                byte[] key = BoltTest.Key(keys.Values.Count);
                transaction.GetOrCreateBucket(Name).Put(key, value);
                keys.Values.Add(key, value);
            }
        });
    }

    [Fact]
    public void A_nested_bucket_among_the_keys_is_refused()
    {
        MemoryDisk disk = BoltTest.NewDisk();
        using BoltDatabase source = BoltTest.Open(disk);
        using BoltDatabase target = BoltDatabase.Open(disk, "/data/copy", BoltTest.Options, NullLog.Instance);
        BoltTest.Update(source, static transaction => transaction.CreateBucket(Name).CreateBucket("nested"u8));

        var error = Assert.Throws<InvalidDatabaseException>(() => Continue(new OnlineCopy(target, Name), source, 100));
        Assert.Contains("nested bucket", error.Message, StringComparison.Ordinal);
    }

    private static bool Continue(OnlineCopy copy, BoltDatabase source, int bytes)
    {
        using ReadTransaction read = source.BeginRead();
        return copy.Continue(read, bytes);
    }
}
