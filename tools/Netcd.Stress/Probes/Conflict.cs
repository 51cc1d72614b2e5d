namespace Netcd.Stress.Probes;

/// <summary>A violation of the lockset rule. Each process appends these to a file of its own.</summary>
internal sealed record Conflict(int Field, int Change, string ChangeLocks, int Earlier, string EarlierLocks)
{
    private const int MillisecondsOfOccasion = 3000;

    private static readonly HashSet<Conflict> Reported = [];

    /// <summary>Names the process and the time. A burst of conflicts counts as one occasion.</summary>
    public string Occasion { get; private init; } =
        $"{Environment.ProcessId}@{Environment.TickCount64 / MillisecondsOfOccasion}";

    /// <summary>The files with the conflicts of this run.</summary>
    public static IEnumerable<string> Files => Directory.EnumerateFiles(Board.Directory, "*.conflicts");

    public static Conflict Parse(string line)
    {
        string[] parts = line.Split('\t');
        return new(int.Parse(parts[0]), int.Parse(parts[1]), parts[2], int.Parse(parts[3]), parts[4])
        {
            Occasion = parts[5],
        };
    }

    public void Report()
    {
        lock (Reported)
        {
            if (Reported.Add(this))
            {
                File.AppendAllText(
                    Path.Join(Board.Directory, $"{Environment.ProcessId}.conflicts"),
                    string.Join('\t', Field, Change, ChangeLocks, Earlier, EarlierLocks, Occasion) + '\n');
            }
        }
    }
}
