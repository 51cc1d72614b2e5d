using Google.Protobuf;
using Netcd.Client;
using Netcd.CommandLine.Answers;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.Etcdctl.Past;
using Netcd.Primitives;
using Netcd.Primitives.GoText;
using Netcd.Protocol.Mvcc;
using Netcd.Restoring;
using Netcd.Restoring.Kubernetes;

namespace Netcd.Etcdctl.Undo;

/// <summary>
/// Restores deleted keys whose values mean nothing to the command. The moment of each is just before its last deletion,
/// so only the deletions are read, which keeps a large prefix cheap.
/// </summary>
internal sealed class LastValueUndo(ToolContext context, EtcdClient client, UndoRequest request) : IDisposable
{
    private const int MaxListedDeletions = 20;
    private const int MaxListedKeys = 3;

    private readonly FlagValues _flags = request.Flags;
    private readonly ByteString _key = request.Selection.Key;
    private readonly bool _isPrefix = request.Selection.IsPrefix;
    private readonly KeyVersions _versions = new();
    private readonly Dictionary<ByteString, KeyVersion> _recordedValues = [];
    private readonly UndeleteWriter _writer = new(context, client, request);
    private readonly Undeletion _undeletion = new(new BulkKv(client));
    private RecordedPast? _recorded;
    private long _since;
    private long _compactedAt;

    /// <summary>The key of a deleted Kubernetes object, or null if there is none.</summary>
    public ByteString? DeletedObject { get; private set; }

    public string BackupAdvice =>
        (_recorded is null
            ? $". {BackupPast.Hint}. Or get them from a backup or a snapshot (without --at) with:\n"
            : $", and {_recorded.Beginning}. Get them from an earlier state with:\n")
        + $"  etcdctl export {(_key.Span is [(byte)'-', ..] ? "--prefix=" : "")}{ShellText.Quote(_key.Span)} "
        + $"--from BACKUP --at TIME | {request.Tool}import "
        + $"{(_isPrefix ? "" : $"--only={ShellText.Quote(_key.Span)} ")}-";

    /// <summary>Collects the deletions.</summary>
    public async Task ReadAsync() => _compactedAt = request.Backup is { } backup
        ? await CollectFromBackupAsync(backup, request.Since)
        : await CollectFromClusterAsync(request.Since);

    public async Task<int> RestoreAsync()
    {
        if (!_isPrefix && _undeletion.Count == 0 && _key.Span.Contains((byte)'/'))
        {
            context.Warn($"To restore the keys that begin with {GoQuote.Quote(_key.Span)}, add --prefix.");
        }

        ILookup<TombstoneState, Tombstone> chosen =
            Choose(await _undeletion.InspectAsync(_compactedAt)).ToLookup(static gone => gone.State);
        foreach (Tombstone present in chosen[TombstoneState.Exists])
        {
            Omit(present.Key, Omission.Different);
        }

        List<Tombstone> keys = [.. chosen[TombstoneState.Restorable], .. chosen[TombstoneState.Expired]];
        if (_recorded is not null)
        {
            keys.ForEach(gone => _writer.Keys.Add(_versions.Load(_recordedValues[gone.Key])));
        }
        else
        {
            var line = new ProgressLine(context, "read");
            await _writer.Keys.ReadAsync(_writer.Kv, keys, done => line.ShowCount(done, keys.Count));
            line.End();
        }

        var plan = new RestorePlan(_writer.Kv, _writer.Keys, Omit) { IncludesExpired = request.IncludesExpired };
        await _writer.Writes.AddAsync(await plan.MakeAsync());
        _writer.RefuseHazards(request.Command());
        if (await _writer.WriteAsync() is [_, ..] losses)
        {
            throw new CommandException(ExitCode.Error, UndeleteWriter.Describe(losses));
        }

        return Finish(chosen[TombstoneState.Compacted].Count(), _compactedAt);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _writer.Dispose();
        _versions.Dispose();
    }

    private void Omit(ByteString key, Omission reason) =>
        _writer.Skip(key, reason == Omission.Expired ? WriteOutcome.LeaseExpired : WriteOutcome.Conflict);

    private void Add(Event deletion)
    {
        _undeletion.Add(deletion);
        DeletedObject ??= deletion.PrevKv is { } last && new KubernetesObject(last.Value).IsStored ? last.Key : null;
    }

    /// <summary>Collects the deletions, and returns the revision before which they are not known.</summary>
    private async Task<long> CollectFromClusterAsync(SinceArgument? since)
    {
        _since = since is null ? 0 : await since.RevisionAsync(client);
        var past = new KeyPast(client);
        await past.ScanAsync(request.Selection.Range, onlyDeletions: true, Add);
        return past.CompactedAt;
    }

    /// <inheritdoc cref="CollectFromClusterAsync"/>
    private async Task<long> CollectFromBackupAsync(BackupPast backup, SinceArgument? since)
    {
        var versions = new RecordedVersions(request.Selection, _versions);
        RecordedPast recorded = _recorded = new(client, backup, request.Selection.Range, versions);

        // A single key needs only its last deletion. The deletions below a prefix may be of any age.
        await recorded.ReadAsync(
            _flags.IsSet("rev") ? new(_flags.Int64("rev"), default) : since,
            context.Clock.GetUtcNow(),
            _isPrefix ? null : () => versions.Deletions().Any(
                last => last.Deletion.PrevKv is not null && last.Deletion.Kv.ModRevision > recorded.CompactedAt));
        _since = since is null ? 0 : recorded.Since;
        long newest = 0;
        foreach ((Event deletion, KeyVersion value) in versions.Deletions())
        {
            Add(deletion);
            _recordedValues[deletion.Kv.Key] = value;
            newest = Math.Max(newest, deletion.Kv.ModRevision);
        }

        // A key may have been written and deleted again in the revisions that are missing.
        bool isChosen = _flags.IsSet("rev") || _flags.IsSet("since");
        return recorded.Ending is { } ending && (!isChosen || Math.Max(_flags.Int64("rev"), _since) > newest)
            ? throw new CommandException(
                ExitCode.Error,
                $"{ending}, so the last deletions may be missing. Nothing was restored"
                + (newest > 0 ? $". To restore the last deletion that the backup has, add --rev {newest}" : ""))
            : recorded.CompactedAt;
    }

    /// <param name="all">The deleted keys, newest deletion first.</param>
    private List<Tombstone> Choose(List<Tombstone> all)
    {
        if (_flags.IsSet("rev") || _flags.IsSet("since"))
        {
            long only = _flags.Int64("rev");
            return all.FindAll(gone => only > 0 ? gone.Revision == only : gone.Revision >= _since);
        }

        // A deletion that is already undone counts too. Otherwise, a second run would revive the one before it.
        long newest = all.Find(static gone => gone.State != TombstoneState.Expired)?.Revision ?? 0;
        IGrouping<long, Tombstone>[] open =
            [.. all.Where(static key => key.State == TombstoneState.Restorable).GroupBy(static key => key.Revision)];
        if (open.All(deletion => deletion.Key == newest))
        {
            return all;
        }

        int listed = _flags.Bool("dry-run") ? open.Length : MaxListedDeletions;
        foreach (IGrouping<long, Tombstone> deletion in open.Take(listed))
        {
            int more = deletion.Count() - MaxListedKeys;
            string names = string.Join(
                ", ", deletion.Take(MaxListedKeys).Select(static gone => UndeleteWriter.NameOf(gone.Key)));
            context.Warn($"Revision {deletion.Key} deleted {names}{(more > 0 ? $" and {more} more" : "")}");
        }

        if (open.Length > listed)
        {
            context.Warn($"To list all {open.Length} deletions, add --dry-run.");
        }

        string problem = open[0].Key == newest
            ? "these deletions are separate"
            : $"the last deletion (revision {newest}) is already undone";
        throw new CommandException(
            ExitCode.Error,
            $"{problem}, so nothing was restored. Choose one, as in --rev {open[0].Key}, or use --since REVISION");
    }

    private int Finish(int lost, long compactedAt)
    {
        if (_writer.Expired > 0)
        {
            context.Complain("To restore the skipped keys too, add --include-expired.\n");
        }

        if (lost > 0)
        {
            throw new CommandException(
                ExitCode.Error,
                $"{lost} of {_writer.Restored.Count + lost} deleted keys cannot be restored: their values are compacted"
                + BackupAdvice);
        }

        if (_recorded?.Ending is { } ending && _flags.IsSet("since"))
        {
            throw new CommandException(ExitCode.Error, $"{ending}, so later deletions were not restored");
        }

        long first = Math.Max(_flags.Int64("rev"), _since);
        bool mayMissKeys = compactedAt > 0 && first <= compactedAt;
        if (_writer.Restored.Count > 0)
        {
            if (_isPrefix && mayMissKeys && first > 0 && _recorded is { IsCut: true })
            {
                throw new CommandException(
                    ExitCode.Error, $"{_recorded.Beginning}, so earlier deletions were not restored");
            }

            if (_isPrefix && mayMissKeys)
            {
                string reason = _recorded is null ? $". {BackupPast.Hint}" : $": {_recorded.Beginning}";
                context.Complain(
                    $"Keys deleted before the compaction at revision {compactedAt} cannot be found{reason}.\n");
            }

            return ExitCode.Success;
        }

        string when = first == 0 ? "" : $" {(_flags.IsSet("rev") ? "at" : "since")} revision {first}";
        string problem = _writer.Expired > 0
            ? "all deleted keys were skipped"
            : $"no deleted key {(_isPrefix ? "begins with" : "is named")} {GoQuote.Quote(_key.Span)}{when}";
        throw new CommandException(ExitCode.Error, mayMissKeys
            ? $"{problem}; keys deleted before revision {compactedAt} have been compacted{BackupAdvice}"
            : problem);
    }
}
