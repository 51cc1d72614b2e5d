using Netcd.Stress.Probes;
using Netcd.Stress.Rewriting;
using Netcd.Stress.Workload;

namespace Netcd.Stress.Checks;

/// <summary>Learns which activities reach each pause site, so that a sweep can aim at any file.</summary>
internal sealed class Coverage(ProgramMap map)
{
    private readonly HashSet<Activity>[] _visitors = [.. map.Pauses.Select(static _ => new HashSet<Activity>())];
    private readonly Dictionary<Activity, double> _seconds = [];

    /// <summary>Attributes the sites that were visited since the last call to the activities of a round.</summary>
    public void Learn(IReadOnlyList<Activity> round, TimeSpan took)
    {
        if (round is [var alone])
        {
            _seconds[alone] = took.TotalSeconds;
        }

        for (int site = 0; site < _visitors.Length; site++)
        {
            // A round with several activities does not say which of them it was, so it only adds unknown sites.
            if (Board.Visited[site] && (round.Count == 1 || _visitors[site].Count == 0))
            {
                _visitors[site].UnionWith(round);
            }

            Board.Visited[site] = false;
        }
    }

    /// <summary>
    /// Weighs the activities that reach a file. Each site has the same weight, which its visitors share, so a rare path
    /// gets as many rounds as a common one. Quick disruptions are preferred, and so is a single member, because it has
    /// no peers whose messages would hide a lost wake-up.
    /// </summary>
    public Dictionary<Activity, double> WeighVisitors(string file)
    {
        var weights = new Dictionary<Activity, double>();
        foreach (HashSet<Activity> visitors in _visitors.Where((_, site) => map.Pauses[site].File == file))
        {
            // A disruption is slow, so it counts only for the sites that nothing else reaches.
            bool isOrdinary = visitors.Any(static it => !it.IsDisruptive);
            Activity[] useful = [.. visitors.Where(it => !isOrdinary || !it.IsDisruptive)];
            double total = useful.Sum(Preference);
            foreach (Activity activity in useful)
            {
                double share = Preference(activity) / total;
                weights[activity] = weights.GetValueOrDefault(activity) + share;
            }
        }

        return weights;

        double Preference(Activity activity) =>
            1 / (activity.IsDisruptive ? 1 + _seconds.GetValueOrDefault(activity) : activity.Cluster.Members.Count);
    }

    /// <summary>Prints the types with pause sites of which none was visited, and returns a summary.</summary>
    public string PrintUnreachedTypes()
    {
        ILookup<string, int> types = Enumerable.Range(0, _visitors.Length).ToLookup(site => map.Pauses[site].Type);
        string[] unreached =
            [.. types.Where(type => type.All(site => _visitors[site].Count == 0)).Select(static type => type.Key)];
        Console.WriteLine("The workload did not reach these shared types:");
        Array.ForEach(unreached, static type => Console.WriteLine("  " + type));
        return $"{types.Count - unreached.Length} of {types.Count} shared types reached";
    }
}
