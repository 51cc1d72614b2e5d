using System.Text;
using Netcd.Backup.Format;

namespace Netcd.Backup.Catalog;

/// <summary>
/// The fingerprints of a timeline that no change records, and what it has proven about other timelines. The proofs are
/// stored, because the history that they were made from is compacted or expires. Not thread-safe.
/// </summary>
internal sealed class Lineage
{
    /// <summary>The beginning of the names of its files. The newest one counts.</summary>
    public const string Prefix = "lineage-";

    private readonly Dictionary<string, Relation> _relations = [];

    /// <summary>The fingerprints at its start and of its newest copies, by revision.</summary>
    public Dictionary<long, long> States { get; } = [];

    /// <summary>The directory of the timeline that had data when this cluster began empty, or null.</summary>
    public string? Abandoned { get; set; }

    /// <summary>Reads the lineage of a timeline. One that cannot be read proves nothing.</summary>
    /// <exception cref="IOException">The store failed.</exception>
    public static Lineage Read(BackupArchive? archive, Timeline timeline)
    {
        if (archive is null || timeline.Lineages.Max(StringComparer.Ordinal) is not { } name)
        {
            return new();
        }

        try
        {
            return Parse(archive.Read(timeline.Id.PathOf(name)).SelectMany(static block => block.ToArray()));
        }
        catch (FileNotFoundException)
        {
            // A running recorder replaces the file at each full copy, which may have happened since it was listed.
            Timeline current = Timeline.Read(archive.Store, timeline.Id);
            return current.Lineages.Contains(name) ? new() : Read(archive, current);
        }
        catch (Exception e) when (e is FormatException or OverflowException || BackupArchive.IsUnusable(e))
        {
            return new();
        }
    }

    public Relation Of(TimelineId other) => _relations.GetValueOrDefault(other.Folder, Relation.Unknown);

    /// <summary>Combines new knowledge about a timeline with what is known.</summary>
    public void Add(TimelineId other, Relation relation) => Add(other.Folder, relation);

    /// <summary>Takes over what another timeline has proven, as far as this one is the same as that.</summary>
    public void Inherit(Lineage other, Relation via)
    {
        Abandoned ??= via.Through > 1 ? other.Abandoned : null;
        foreach ((string name, Relation known) in other._relations)
        {
            long differsAt = known.DiffersAt <= via.Through ? known.DiffersAt : 0;
            Add(name, new(Math.Min(via.Through, known.Through), differsAt, via.Offset + known.Offset));
        }
    }

    /// <summary>Encodes it, without the timelines that no longer exist.</summary>
    public byte[] Encode(IEnumerable<TimelineId> existing) => Encoding.ASCII.GetBytes(string.Join('\n', [
        $"abandoned {Abandoned}".TrimEnd(),
        .. States.Select(static state => $"state {state.Key} {state.Value}"),
        .. existing.Select(id => $"timeline {id.Folder} {Of(id).Through} {Of(id).DiffersAt} {Of(id).Offset}"),
    ]));

    private static Lineage Parse(IEnumerable<byte> content)
    {
        var lineage = new Lineage();
        foreach (string[] line in Encoding.ASCII.GetString([.. content]).Split('\n').Select(static l => l.Split(' ')))
        {
            lineage.Abandoned ??= line is ["abandoned", var abandoned] ? abandoned : null;
            if (line is ["state", var revision, var fingerprint])
            {
                lineage.States[long.Parse(revision)] = long.Parse(fingerprint);
            }
            else if (line is ["timeline", var name, var through, var differsAt, var offset])
            {
                lineage.Add(name, new(long.Parse(through), long.Parse(differsAt), long.Parse(offset)));
            }
        }

        return lineage;
    }

    private void Add(string name, Relation news)
    {
        Relation known = _relations.GetValueOrDefault(name, Relation.Unknown);
        long differsAt = known.DiffersAt > 0 ? known.DiffersAt : news.DiffersAt;

        // Two histories can meet again, for example when neither has a key. The difference before that still counts.
        long through = Math.Min(Math.Max(known.Through, news.Through), differsAt > 0 ? differsAt - 1 : long.MaxValue);
        _relations[name] = new(through, differsAt, Math.Min(known.Offset, news.Offset));
    }
}
