namespace Netcd.TestSupport;

/// <summary>Marks a test that needs Linux, for example for signals or <c>/proc</c>. Other systems skip it.</summary>
public class LinuxFactAttribute : Xunit.FactAttribute
{
    public LinuxFactAttribute() => Skip = SkipReason;

    internal static string? SkipReason => OperatingSystem.IsLinux() ? null : "This test needs Linux.";
}
