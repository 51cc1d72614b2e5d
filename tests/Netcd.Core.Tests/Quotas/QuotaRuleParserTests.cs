using Netcd.Core.State.Quotas;

namespace Netcd.Core.Tests.Quotas;

public sealed class QuotaRuleParserTests
{
    [Theory]
    [InlineData("prefix /A#/ bytes=1536 keys=2000 write-rate=1000000")]
    [InlineData("# note\r\n\r\n\tPREFIX\t\"/A#/\"  Write_Rate=1MB/s keys=2k BYTES=1.5KiB # note\r\n")]
    [InlineData("prefix '/A#/' bytes=1.5Ki keys=2000 write-rate=1m")]
    public void Ordinary_spellings_give_the_same_rule(string text) =>
        Assert.Equal([new QuotaRule(false, "/A#/", 1536, 2000, 1_000_000)], QuotaRuleParser.Parse(text));

    [Theory]
    [InlineData("prefix /b/", "a name and limits")]
    [InlineData("prefix /a/ keys=2", "already has a rule")]
    [InlineData("prefix /b/ bytes=10 MB", "unexpected \"MB\"")]
    [InlineData("prefix /b/ bytes=1,5MB", "needs a number")]
    [InlineData("prefix /b/ keys=-1", "needs a number")]
    [InlineData("prefix /b/ keys=1 keys=2", "at most once")]
    [InlineData("prefix \"/b/ keys=1", "not closed")]
    [InlineData("user bob keys=1", "a user takes write-rate")]
    [InlineData("user bob write-rate=0", "at least 1")]
    [InlineData("prefix /b/ keys=10.000", "whole number")]
    [InlineData("prefix /b/ bytes=10.000B", "whole number")]
    [InlineData("prefix /b/ leases=1", "a prefix takes")]
    public void An_error_names_its_line(string line, string cause) => Assert.Matches(
        $"^line 2: .*{cause}",
        Assert.Throws<FormatException>(() => QuotaRuleParser.Parse("prefix /a/ keys=1\n" + line)).Message);
}
