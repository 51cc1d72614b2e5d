using Netcd.Storage.Bolt.Paging;

namespace Netcd.Storage.Tests.Bolt;

public sealed class SearchKeyTests
{
    [Fact]
    public void Keys_that_differ_in_any_byte_or_in_length_sort_by_their_bytes()
    {
        List<byte[]> keys = [[]];
        for (int length = 1; length <= 19; length++)
        {
            for (int position = 0; position < length; position++)
            {
                foreach (byte value in new byte[] { 0, 1, 255 })
                {
                    keys.Add(new byte[length]);
                    keys[^1][position] = value;
                }
            }
        }

        Assert.All(keys, key => Assert.DoesNotContain(
            keys, other => Math.Sign(new SearchKey(key).Compare(other)) != Math.Sign(other.SequenceCompareTo(key))));
    }
}
