using System.Runtime.CompilerServices;

namespace Netcd.Primitives;

/// <summary>
/// Keeps a wait for the disk from delaying anything but its own caller. A socket thread, a timer thread and the Raft
/// loop never wait for the disk, or for a lock that is held across a disk operation. Neither does a thread on which
/// another loop is parked. Thread-safe.
/// </summary>
/// <remarks>The simulator and the tools have no <see cref="Threads"/>, so nothing here has an effect there.</remarks>
internal static class DiskWait
{
    /// <summary>Tests set this variable to 1, and the processes that they start inherit it.</summary>
    public const string CheckVariable = "NETCD_CHECK_DISK_WAITS";

    /// <summary>Whether a violation of the rule ends the process.</summary>
    public static readonly bool IsChecked = Environment.GetEnvironmentVariable(CheckVariable) == "1";

    /// <summary>The scheduler of this process's members.</summary>
    public static IServingThreads? Threads { get; set; }

    /// <summary>Whether this is a socket or timer thread, which a caller must leave before it may wait.</summary>
    public static bool MustLeaveThread => Threads?.Role is not null;

    /// <summary>Whether other work would wait together with this thread now.</summary>
    public static bool DelaysOthers => Threads?.Obstacle is not null;

    /// <summary>Continues on the thread pool if <see cref="MustLeaveThread"/>, and otherwise on this thread.</summary>
    public static Departure LeaveServingThread() => default;

    /// <summary>Moves the work that is queued on this thread to others, because the caller is about to wait.</summary>
    public static void HandOver() => Threads?.HandOver();

    /// <summary>
    /// Does the same as <see cref="HandOver"/> for a wait that many callers can be in at the same time. The thread pool
    /// replaces this thread until the result is disposed.
    /// </summary>
    public static Scope Begin()
    {
        IServingThreads? threads = Threads;
        threads?.HandOver();
        return new(threads?.TryAddSubstitute() == true ? threads : null);
    }

    /// <summary>Checks that this thread may run a disk operation now.</summary>
    public static void AssertAllowed(string path)
    {
        if (IsChecked && Threads?.Obstacle is { } obstacle)
        {
            Fail(obstacle, path);
        }
    }

    /// <summary>Checks that this thread could hand its work over, before a step that only sometimes waits.</summary>
    public static void AssertPossible(string subject)
    {
        if (IsChecked && Threads?.Role is { } role)
        {
            Fail(role, subject);
        }
    }

    // Many callers catch every exception and only log it, which no test would notice.
    private static void Fail(string thread, string subject) =>
        Environment.FailFast($"{thread} must not wait for the disk, but it uses {subject}");

    /// <summary>
    /// The awaitable of <see cref="LeaveServingThread"/>. A task would not do, because it could complete on the other
    /// thread before the caller awaits it, and the caller would then stay where it is.
    /// </summary>
    public readonly struct Departure : INotifyCompletion
    {
        public bool IsCompleted => !MustLeaveThread;

        public Departure GetAwaiter() => this;

        public void GetResult()
        {
        }

        public void OnCompleted(Action continuation) => Task.Yield().GetAwaiter().OnCompleted(continuation);
    }

    /// <summary>The duration of a wait.</summary>
    public readonly ref struct Scope(IServingThreads? threads)
    {
        public void Dispose() => threads?.RemoveSubstitute();
    }
}
