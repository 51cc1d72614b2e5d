using Netcd.Storage.Bolt;

namespace Netcd.Storage.Tests.Bolt;

public sealed class PutWithoutCopyTests
{
    [Theory]
    [InlineData(100)]
    [InlineData(256 << 10)]
    public void Record_is_stored_and_its_array_is_never_reused(int length)
    {
        using BoltDatabase database = BoltTest.Open(BoltTest.NewDisk());
        byte[] record = new byte[length];
        new Random(1).NextBytes(record);
        byte[] original = [.. record];

        BoltTest.Update(database, write => write.GetOrCreateBucket("b"u8).PutWithoutCopy(record, keyLength: 8));
        BoltTest.Update(database, write =>
        {
            WriteBucket bucket = write.GetOrCreateBucket("b"u8);
            for (int i = 0; i < 20; i++)
            {
                bucket.Put(BoltTest.Key(i), new byte[50_000]);
            }

            Assert.True(bucket.TryGet(original.AsSpan(0, 8), out ReadOnlySpan<byte> value));
            Assert.Equal(original[8..], value.ToArray());
        });

        Assert.Equal(original, record);
    }
}
