using Netcd.Processes;
using Netcd.Stress.Rewriting;

namespace Netcd.Stress.Checks;

/// <summary>The list of collections that are deliberately passed between threads without a common lock.</summary>
internal sealed class Handovers
{
    public const string FileName = "tools/Netcd.Stress/handovers.txt";

    private readonly Dictionary<string, bool> _hasReason = [];

    public Handovers()
    {
        List<string> group = [];
        foreach (string line in File.ReadLines(Path.Join(RepositoryPaths.Root, FileName)))
        {
            if (string.IsNullOrWhiteSpace(line))
            {
                group.Clear();
            }
            else if (char.IsWhiteSpace(line[0]))
            {
                group.ForEach(name => _hasReason[name] = true);
            }
            else if (line[0] != '#')
            {
                group.Add(line.TrimEnd());
                _hasReason[group[^1]] = false;
            }
        }
    }

    public bool Contains(string field) => _hasReason.ContainsKey(field);

    /// <summary>
    /// Describes the entries that are incomplete or no longer apply. Only the code decides that, because a handover
    /// that does not happen in one run may still happen in the next.
    /// </summary>
    public IEnumerable<string> FindMistakes(ProgramMap map)
    {
        foreach ((string name, bool hasReason) in _hasReason)
        {
            string? mistake = map.Fields.Find(field => field.Name == name) switch
            {
                null => "is no longer a field that holds a collection. Remove or rename its entry",
                { IsAlwaysLocked: true } => "is now used only inside lock statements. Remove its entry",
                _ => hasReason ? null : "has no reason. Add an indented line below its entry",
            };
            if (mistake is not null)
            {
                yield return $"{name} {mistake} in {FileName}.";
            }
        }
    }
}
