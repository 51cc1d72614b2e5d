using System.Diagnostics;
using System.Globalization;
using System.Runtime.InteropServices;

namespace Netcd.Etcdctl.Session;

/// <summary>
/// A child process and its descendants. A shell does not pass signals on, so a signal for the child alone would leave
/// the real job running. A process group would not do either, because it would cut the job off from the terminal.
/// Descendants are known only on Linux. Thread-safe.
/// </summary>
/// <param name="root">The child.</param>
/// <param name="marks">
/// Environment variables that only this child was given. They identify descendants whose parent has already exited.
/// </param>
internal sealed class ProcessTree(Process root, IReadOnlyDictionary<string, string> marks)
{
    /// <summary>The number of SIGKILL.</summary>
    public const int Kill = 9;

    /// <summary>The number of SIGTERM.</summary>
    public const int Terminate = 15;

    private readonly Lock _gate = new();

    // The start time tells a process from a later one that has the same ID.
    private readonly HashSet<(int Id, string Started)> _descendants = [];
    private readonly HashSet<(int Id, string Started)> _examined = [];
    private List<int> _atLastSignal = [];

    /// <summary>Whether the terminal sends its signals, such as Ctrl-C, to this process and its children.</summary>
    public static bool IsInForeground => OperatingSystem.IsLinux()
        ? Read(Environment.ProcessId) is { } own && own.Group == own.ForegroundGroup
        : !Console.IsInputRedirected;

    /// <summary>Whether the child or a descendant is still running.</summary>
    public bool IsRunning => Find().Count > 0;

    /// <summary>Returns whether a process is in the process group of this one.</summary>
    public static bool IsInOwnGroup(int id) => Read(id)?.Group == Read(Environment.ProcessId)?.Group;

    /// <summary>Returns whether a process ignores a signal.</summary>
    public static bool Ignores(int id, int signal) =>
        ulong.TryParse(Read(id)?.IgnoredSignals, out ulong mask) && (mask & (1UL << (signal - 1))) != 0;

    /// <summary>Returns whether a process was started too late for the last signal, and has lost its parent.</summary>
    public bool HasEscaped(int id) => !_atLastSignal.Contains(id) && Read(id) is { } it && !Find().Contains(it.Parent);

    /// <summary>Sends a signal to all processes, or to the selected ones. On Windows, it kills them.</summary>
    public void Signal(int number, Predicate<int>? selects = null)
    {
        List<int> running = Find();
        List<int> targets = running.FindAll(id => selects?.Invoke(id) ?? true);
        _atLastSignal = running;
        if (!OperatingSystem.IsWindows())
        {
            targets.ForEach(id => _ = SendSignal(id, number));
        }
        else if (selects is null || targets.Count > 0)
        {
            root.Kill(entireProcessTree: true);
        }
    }

    private static Status? Read(int id)
    {
        try
        {
            // The name in parentheses may contain anything. See proc_pid_stat(5) for the fields after it.
            string text = File.ReadAllText($"/proc/{id}/stat");
            string[] fields = text[(text.LastIndexOf(')') + 1)..].Split(' ', StringSplitOptions.RemoveEmptyEntries);
            return fields is [not ("Z" or "X"), var parent, var group, _, _, var foreground, ..]
                ? new(id, int.Parse(parent, CultureInfo.InvariantCulture), fields[19], group, foreground, fields[30])
                : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    [DllImport("libc", EntryPoint = "kill")]
    private static extern int SendSignal(int id, int number);

    private bool IsMarked(int id)
    {
        try
        {
            string[] environment = File.ReadAllText($"/proc/{id}/environ").Split('\0');
            return marks.Count > 0 && marks.All(mark => environment.Contains($"{mark.Key}={mark.Value}"));
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>Returns the running processes, parents first, so that no shell starts its next command.</summary>
    private List<int> Find()
    {
        lock (_gate)
        {
            Status[] all = !OperatingSystem.IsLinux() || !Directory.Exists("/proc") ? [] :
            [
                .. Directory.EnumerateDirectories("/proc")
                    .Select(static path => int.TryParse(Path.GetFileName(path), out int id) ? Read(id) : null)
                    .OfType<Status>(),
            ];
            List<int> found = root.HasExited ? [] : [root.Id];
            found.AddRange(all.Where(p => _descendants.Contains((p.Id, p.Started))).Select(static p => p.Id));
            found.AddRange(all.Where(p => p.Id != root.Id && _examined.Add((p.Id, p.Started)) && IsMarked(p.Id)
                && _descendants.Add((p.Id, p.Started))).Select(static p => p.Id));
            for (int i = 0; i < found.Count; i++)
            {
                foreach (Status child in all.Where(p => p.Parent == found[i] && _descendants.Add((p.Id, p.Started))))
                {
                    found.Add(child.Id);
                }
            }

            return found;
        }
    }

    private sealed record Status(
        int Id, int Parent, string Started, string Group, string ForegroundGroup, string IgnoredSignals);
}
