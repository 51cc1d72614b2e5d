using Google.Protobuf;
using Netcd.Client;
using Netcd.CommandLine.Commands;
using Netcd.Etcdctl.Past;
using Netcd.Restoring;
using Netcd.Restoring.Kubernetes;

namespace Netcd.Etcdctl.Undo;

/// <summary>Chooses the moment to which an undo returns, or refuses and lists the candidates.</summary>
internal sealed class MomentChoice(ToolContext context, UndoRequest request, TimelineReader reader)
{
    private const int MaxListed = 20;
    private const int MaxListedKeys = 3;

    private readonly KeyTimelines _timelines = reader.Timelines;
    private int _reads;

    private string Selected => request.Selection switch
    {
        { Object: { } name } => name.ToString(),
        { Namespace: { } space } => $"the namespace {space.Name}",
        { IsPrefix: true } => $"a key that begins with {UndeleteWriter.NameOf(request.Selection.Key)}",
        _ => UndeleteWriter.NameOf(request.Selection.Key),
    };

    private string Beginning => reader.Recorded?.Beginning
        ?? $"the history before revision {_timelines.CompactedAt} is compacted. {BackupPast.Hint}";

    /// <summary>Returns whether the part of a backup that was read has the last mishap and what led up to it.</summary>
    public bool HasReadEnough()
    {
        var history = new ObjectHistory(_timelines, reader.Root);
        DateTimeOffset oldest = _timelines.Times.Values.DefaultIfEmpty().Min();
        return request.Revision > 0
            ? StartOfRevision(history) > _timelines.CompactedAt
            : Find(history, request.Overwrites) is [var last, ..] && IsKnown(last)
                && (++_reads > 1 || last.Time - oldest > Mishaps.Recent);
    }

    /// <summary>Returns the first revision of the mishap.</summary>
    /// <exception cref="CommandException">It is not known, or the user has to choose.</exception>
    public async Task<long> ChooseAsync(EtcdClient client, ObjectHistory history)
    {
        if (request.Selection.Object is not null && reader.Subject is null)
        {
            throw Refusal(reader.UnknownObject());
        }

        if (reader.Recorded is { Ending: { } ending } recorded
            && Math.Max(request.Revision, recorded.Since - 1) is var needed && (needed == 0 || needed > recorded.End))
        {
            throw Refusal(
                $"{ending}, so the last changes are not known. To restore an earlier state, give the revision after it "
                + "in --since");
        }

        long start = request.Since is { } since ? reader.Recorded?.Since ?? await since.RevisionAsync(client)
            : request.Revision > 0 ? StartOfRevision(history)
            : ChooseLast(history);

        // A key or a prefix gets back whatever is still known.
        return start > _timelines.CompactedAt || !(request.IsNamed || request.Overwrites)
            ? start
            : throw Refusal($"revision {start - 1}, from before the mishap, is not known: {Beginning}");
    }

    private static CommandException Refusal(string problem) => new(ExitCode.Error, $"{problem}. Nothing was restored");

    private static string Describe(Mishap mishap)
    {
        ByteString[] deleted = [.. mishap.Losses.Select(static loss => loss.Key).Distinct()];
        ByteString[] keys = [.. deleted.Union(mishap.Edited)];
        string names = string.Join(", ", keys.Take(MaxListedKeys).Select(UndeleteWriter.NameOf));
        string time = mishap.Time is { } known ? $"{known.UtcDateTime:s}Z" : "-";
        return $"--since={mishap.Start}  {time}  {deleted.Length} deleted, {keys.Length - deleted.Length} changed: "
            + $"{names}{(keys.Length > MaxListedKeys ? ", …" : "")}"
            + (mishap.IsPossibleMark ? " (encrypted, so this change may have begun a deletion)" : "");
    }

    private bool IsKnown(Mishap mishap) => mishap.Start > _timelines.CompactedAt;

    private long StartOfRevision(ObjectHistory history) => reader.SelectedKeys().SelectMany(history.LossesOf)
        .Where(loss => loss.End == request.Revision).Select(static loss => loss.Start).Append(request.Revision).Min();

    /// <summary>The deletion of a definition may begin with its objects, and an uninstall with Helm's record.</summary>
    private List<Mishap> Find(ObjectHistory history, bool withEdits)
    {
        HashSet<ByteString> keys = [.. reader.SelectedKeys()];
        HashSet<string?> releases = request.Selection is { Namespace: not null, Object: null }
            ? [.. keys.SelectMany(history.LossesOf).Select(static loss => loss.Before?.Release)]
            : [];
        string? definition = reader.Subject is { } subject
            && history.PathOf(subject) is { Resource: BuiltInResource.Definitions } own ? own.Name : null;
        keys.UnionWith(
            from key in _timelines.Keys
            let path = history.PathOf(key)
            where (StoredObject.ReleaseOf(path) is { } release && releases.Contains(release))
                || (definition is not null && path.Definition == definition)
            select key);
        return new Mishaps(history, reader.Subject).Find(keys, withEdits);
    }

    private long ChooseLast(ObjectHistory history)
    {
        List<Mishap> all = Find(history, request.Overwrites);
        if (all is not [var last, ..])
        {
            string reason = _timelines.CompactedAt == 0 ? "" : $": {Beginning}";
            throw !request.Overwrites && Find(history, withEdits: true) is [var edit, ..]
                ? new CommandException(
                    ExitCode.Error,
                    $"no deletion of {Selected} was found{reason}. To undo the last change, run:"
                    + request.Command(edit.Start, overwrites: true))
                : Refusal($"no {(request.Overwrites ? "change" : "deletion")} of {Selected} was found{reason}");
        }

        if (!IsKnown(last))
        {
            throw Refusal($"the state of {Selected} before its deletion is not known: {Beginning}");
        }

        // An ordinary key has no controller that would change it, so its last change is the one that is meant.
        Mishap[] rivals = reader.Root is null && reader.Subject is not null ? [] : [.. Mishaps.RivalsIn(all)];
        bool mayBeCut = reader.Recorded is null && request.Selection is { IsPrefix: true, Object: null }
            && reader.Root is not null && last.Time - _timelines.TimeOf(_timelines.CompactedAt) <= Mishaps.MaxGap;
        if (last.IsOpen && rivals.Length == 0 && !mayBeCut)
        {
            if (all.Skip(1).FirstOrDefault(static it => it is { IsOpen: true, Losses: [_, ..] }) is { } earlier)
            {
                context.Warn($"An earlier deletion is not undone:\n{Describe(earlier)}");
            }

            return last.Start;
        }

        foreach (Mishap candidate in rivals.Prepend(last).Take(request.IsDryRun ? int.MaxValue : MaxListed))
        {
            context.Warn(Describe(candidate));
        }

        string problem = !last.IsOpen ? $"the last deletion or change of {Selected} is already undone"
            : rivals.Length > 0 ? $"the mishap may have begun at any of these {rivals.Length + 1} moments"
            : $"the mishap may have begun earlier, but {Beginning}";
        throw new CommandException(
            ExitCode.Error, $"{problem}. Nothing was restored. Choose a moment, as in:{request.Command(last.Start)}");
    }
}
