using Netcd.Guides.Tests.Pages;

namespace Netcd.Guides.Tests;

public sealed class ExpectationTests
{
    [Theory]
    [InlineData("d93502d, 2, 1", true)]
    [InlineData("deadbeef, 2, 1", true)]
    [InlineData("17, 2, 1", true)]
    [InlineData("cfbc4824, 3, 1", false)]
    [InlineData("none, 2, 1", false)]
    public void A_hash_in_the_text_stands_for_any_hash(string output, bool fits) => Assert.Equal(fits, Expectation.Fits("cfbc4824, 2, 1", output, anyOrder: false));
}
