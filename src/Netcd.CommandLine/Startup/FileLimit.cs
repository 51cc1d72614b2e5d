using System.Runtime.InteropServices;

namespace Netcd.CommandLine.Startup;

/// <summary>A limit of open files on Unix, with the layout of <c>struct rlimit</c>.</summary>
[StructLayout(LayoutKind.Sequential)]
internal readonly record struct FileLimit(nuint Soft, nuint Hard)
{
    // macOS reports an unlimited hard limit, but refuses a soft limit above its own maximum, which is at least this.
    private const nuint MacMaximum = 10_240;

    private static int Resource => OperatingSystem.IsLinux() ? 7 : 8;

    /// <summary>Raises the soft limit to the hard limit.</summary>
    /// <returns>The limit before that, or null if it has not changed.</returns>
    public static FileLimit? Raise() =>
        Get(Resource, out FileLimit old) == 0 && (old.TryRaiseTo(old.Hard) || old.TryRaiseTo(MacMaximum)) ? old : null;

    /// <summary>Makes this the limit of the process, and returns whether the system allowed that.</summary>
    public bool Apply() => Set(Resource, in this) == 0;

    private bool TryRaiseTo(nuint soft) => Soft < soft && (this with { Soft = soft }).Apply();

    [DllImport("libc", EntryPoint = "getrlimit")]
    private static extern int Get(int resource, out FileLimit limit);

    [DllImport("libc", EntryPoint = "setrlimit")]
    private static extern int Set(int resource, in FileLimit limit);
}
