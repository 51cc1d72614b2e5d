namespace Netcd.Tidy.Tests;

public sealed class NativeBuildTests
{
    // src/etcd/UnusedCode.xml removes this engine, so such a pattern would fail only in the native server.
    [Fact]
    public void Product_uses_no_non_backtracking_regular_expression() => Assert.DoesNotContain(
        Product.Sources("src"),
        static path => File.ReadAllText(path).Contains("NonBacktracking", StringComparison.Ordinal));
}
