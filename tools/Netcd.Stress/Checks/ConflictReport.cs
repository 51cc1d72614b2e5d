using Netcd.Stress.Probes;
using Netcd.Stress.Rewriting;

namespace Netcd.Stress.Checks;

/// <summary>Collects the lockset conflicts of all processes, apart from the listed handovers.</summary>
internal sealed class ConflictReport(ProgramMap map, Handovers handovers)
{
    private const int MaxExamples = 3;

    private readonly Dictionary<string, long> _sizes = [];
    private readonly Dictionary<string, HashSet<Conflict>> _byField = [];

    /// <summary>Reads the conflicts so far, and announces each field that has its first one.</summary>
    public void ReadNew(Action<string> announce)
    {
        foreach (string file in Conflict.Files)
        {
            using var stream = new FileStream(file, FileMode.Open, FileAccess.Read, FileShare.ReadWrite);
            stream.Position = _sizes.GetValueOrDefault(file);

            // The last line may still be incomplete.
            string[] lines = new StreamReader(stream).ReadToEnd().Split('\n')[..^1];
            _sizes[file] = _sizes.GetValueOrDefault(file) + lines.Sum(static line => line.Length + 1);
            foreach (Conflict conflict in lines.Select(Conflict.Parse))
            {
                string field = map.Fields[conflict.Field].Name;
                if (handovers.Contains(field))
                {
                    continue;
                }

                if (_byField.TryAdd(field, []))
                {
                    announce($"{field} is shared without a common lock");
                }

                _byField[field].Add(conflict);
            }
        }
    }

    /// <summary>Prints the conflicts and their remedies.</summary>
    /// <param name="occasionsToFail">On how many occasions a field must have had a conflict to be a failure.</param>
    /// <returns>The number of failures.</returns>
    public int Print(int occasionsToFail)
    {
        int failures = 0;
        foreach ((string field, HashSet<Conflict> conflicts) in _byField.OrderBy(static it => it.Key))
        {
            int occasions = conflicts.DistinctBy(static conflict => conflict.Occasion).Count();
            failures += occasions >= occasionsToFail ? 1 : 0;
            string verdict = occasions >= occasionsToFail ? "FAILED" : "WARNING";
            Console.WriteLine($"{verdict} {field} is shared without a common lock (occasions: {occasions})");
            IEnumerable<Conflict> examples = conflicts.OrderByDescending(static it => it.Earlier)
                .DistinctBy(it => (it.Change, map.Touches[it.Earlier].File, map.Touches[it.Earlier].Line));
            foreach (Conflict example in examples.Take(MaxExamples))
            {
                Console.WriteLine($"  {map.Touches[example.Change]}, with {example.ChangeLocks},");
                Console.WriteLine($"    followed {map.Touches[example.Earlier]}, with {example.EarlierLocks}");
            }
        }

        if (_byField.Count > 0)
        {
            Console.WriteLine($"""
                If the two accesses can overlap, give them the same lock or move them into the same loop. If something
                else keeps them apart, add these lines to {Handovers.FileName}, each with the reason:

                """);
            foreach (string field in _byField.Keys.Order())
            {
                Console.WriteLine($"{field}\n    REASON\n");
            }
        }

        return failures;
    }
}
