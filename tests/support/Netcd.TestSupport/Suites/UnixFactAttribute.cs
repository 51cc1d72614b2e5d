using Xunit;

namespace Netcd.TestSupport;

/// <summary>Marks a test that needs Unix file modes or devices. Windows skips it.</summary>
public sealed class UnixFactAttribute : FactAttribute
{
    public UnixFactAttribute() => Skip = OperatingSystem.IsWindows() ? "This test needs Linux or macOS." : null;
}
