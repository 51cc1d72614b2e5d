using System.Runtime.InteropServices;

namespace Netcd.Etcd.Dump;

/// <summary>Describes what a thread of this process is doing in the Linux kernel. See proc_pid_syscall(5).</summary>
internal static class KernelActivity
{
    private const string Unknown = "unknown";

    /// <summary>The calls in which a member waits. The first argument of each, except futex, is a descriptor.</summary>
    private static readonly (string Name, string X64, string Arm64)[] Calls =
    [
        ("read", "0", "63"), ("write", "1", "64"), ("pread", "17", "67"), ("pwrite", "18", "68"),
        ("flock", "73", "32"), ("fsync", "74", "82"), ("fdatasync", "75", "83"), ("ftruncate", "77", "46"),
        ("futex", "202", "98"), ("epoll_wait", "232", "22"), ("sync_file_range", "277", "84"),
        ("fallocate", "285", "47"),
    ];

    /// <summary>Returns a description such as <c>fdatasync on /var/lib/etcd/member/snap/db</c>.</summary>
    /// <param name="thread">The kernel's ID of the thread.</param>
    public static string Of(string thread)
    {
        try
        {
            return File.ReadAllText($"/proc/self/task/{thread}/syscall").Trim().Split(' ') switch
            {
                ["running"] => "running",
                ["-1", ..] => "blocked outside a system call, as by a page fault",
                [var number, var first, ..] => Describe(number, first),
                _ => Unknown,
            };
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return Unknown;
        }
    }

    private static string Describe(string number, string firstArgument)
    {
        string? name = Array.Find(Calls, call => number == RuntimeInformation.ProcessArchitecture switch
        {
            Architecture.X64 => call.X64,
            Architecture.Arm64 => call.Arm64,
            _ => null,
        }).Name;
        return name switch
        {
            null => $"system call {number}",
            "futex" => "waiting for a lock or a wakeup (futex)",
            _ => $"{name} on {new FileInfo($"/proc/self/fd/{Convert.ToUInt64(firstArgument, 16)}").LinkTarget}",
        };
    }
}
