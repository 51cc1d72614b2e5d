namespace Netcd.Primitives.Native;

/// <summary>Signal numbers.</summary>
internal static class SignalNumbers
{
    /// <summary>SIGINT, on every Unix.</summary>
    public const int Interrupt = 2;

    /// <summary>SIGQUIT, on every Unix.</summary>
    public const int Quit = 3;

    /// <summary>SIGPIPE, on every Unix.</summary>
    public const int BrokenPipe = 13;

    /// <summary>SIGTERM, on every Unix.</summary>
    public const int Terminate = 15;

    /// <summary>SIGCHLD.</summary>
    public static int Child => OperatingSystem.IsLinux() ? 17 : 20;

    /// <summary>SIGCONT.</summary>
    public static int Continue => OperatingSystem.IsLinux() ? 18 : 19;

    /// <summary>
    /// The signals that Go unblocks at startup: HUP, INT, QUIT, TERM and CHLD, and those for faults (ILL, TRAP, ABRT,
    /// BUS, FPE and SEGV). The last ones are those with which .NET suspends a thread for a garbage collection.
    /// </summary>
    public static IEnumerable<int> NeverBlocked =>
    [
        1, Interrupt, Quit, Terminate, Child, 4, 5, 6, 8, 11,
        .. OperatingSystem.IsLinux() ? (int[])[7, 34, 35] : [10, 30],
    ];

    /// <summary>
    /// Signals of Linux that end a process unless it says otherwise, and that etcd takes no notice of: USR1, USR2, ALRM, XCPU, XFSZ, VTALRM,
    /// PROF, IO, PWR and the real-time signals.
    /// </summary>
    public static IEnumerable<int> Unnoticed => [10, 12, 14, 24, 25, 26, 27, 29, 30, .. Enumerable.Range(34, 31)];
}
