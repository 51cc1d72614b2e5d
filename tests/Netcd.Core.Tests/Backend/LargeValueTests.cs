using Netcd.Core.MvccTests;

namespace Netcd.Core.Tests.Backend;

public sealed class LargeValueTests
{
    [Fact]
    public void Large_values_survive_a_crash()
    {
        using var fixture = new StoreFixture();

        int[] lengths = [20_000, 64 << 10, 70_000, 1_000_000];
        foreach (int length in lengths)
        {
            fixture.Put($"k{length}", new string('v', length)).Dispose();
            fixture.Commit();
        }

        fixture.Kill(seed: 1);

        Assert.All(lengths, length => Assert.Equal(new string('v', length), fixture.Get($"k{length}")));
    }
}
