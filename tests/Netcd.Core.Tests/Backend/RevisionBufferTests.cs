using Netcd.Core.State.Backend;

namespace Netcd.Core.BackendTests;

public class RevisionBufferTests
{
    [Fact]
    public void Values_of_every_size_are_found_again()
    {
        var random = new Random(3);
        var buffer = new RevisionBuffer();
        var values = new List<byte[]>();
        for (int i = 0; i < 6_000; i++)
        {
            var value = new byte[random.Next(50) == 0 ? random.Next(100_000) : random.Next(400)];
            random.NextBytes(value);
            var space = buffer.Allocate(value.Length);
            value.CopyTo(space);
            buffer.Append(new Revision(i + 2, 0), isTombstone: false, space.Length);
            values.Add(value);
        }

        Assert.Equal(values.Count, buffer.Count);
        Assert.Equal(values.Sum(static value => (long)value.Length), buffer.Bytes);
        for (int i = 0; i < values.Count; i++)
        {
            Assert.True(buffer.TryGet(new Revision(i + 2, 0), out var found));
            Assert.Equal(values[i], found.ToArray());
        }

        Assert.False(buffer.TryGet(new Revision(1, 0), out _));
        Assert.False(buffer.TryGet(new Revision(5, 1), out _));
    }

    [Fact]
    public void Records_at_the_end_of_a_chunk_keep_their_values()
    {
        var buffer = new RevisionBuffer();
        int[] lengths = [16_384, 16_384, 16_384, 16_383, 1, 0, 1];
        for (int i = 0; i < lengths.Length; i++)
        {
            buffer.Allocate(lengths[i]).Span.Fill((byte)i);
            buffer.Append(new Revision(long.MaxValue, int.MaxValue - 10 + i), isTombstone: i % 2 == 1, lengths[i]);
        }

        Assert.All(lengths, (length, i) =>
        {
            Assert.Equal(Enumerable.Repeat((byte)i, length), buffer.Value(i).ToArray());
            Assert.Equal(new Revision(long.MaxValue, int.MaxValue - 10 + i), buffer[i].Revision);
            Assert.Equal(i % 2 == 1, buffer[i].IsTombstone);
        });
    }
}
