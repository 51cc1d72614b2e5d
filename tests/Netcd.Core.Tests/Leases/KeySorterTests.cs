using Netcd.Core.State.Leases;

namespace Netcd.Core.Tests.Leases;

public sealed class KeySorterTests
{
    [Fact]
    public void Keys_with_long_ties_and_trailing_zeros_are_sorted_by_their_bytes()
    {
        byte[][] parts = [[0], [255], new byte[9], "/registry/"u8.ToArray()];
        for (int seed = 0; seed < 30; seed++)
        {
            var random = new Random(seed);
            ReadOnlyMemory<byte>[] keys = [.. Enumerable.Range(0, random.Next(3000)).Select(_ =>
                random.GetItems(parts[(seed % 3)..], random.Next(1, 12)).SelectMany(part => part).ToArray())];
            string[] expected = [.. keys.Select(key => Convert.ToHexString(key.Span)).Order(StringComparer.Ordinal)];

            KeySorter.Sort(keys);

            Assert.Equal(expected, keys.Select(key => Convert.ToHexString(key.Span)));
        }
    }
}
