using Google.Protobuf;
using Netcd.Client;
using Netcd.CommandLine.Commands;
using Netcd.Etcdctl.Past;
using Netcd.Etcdctl.Transfer;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using Netcd.Restoring;
using Netcd.Restoring.Kubernetes;

namespace Netcd.Etcdctl.Undo;

/// <summary>
/// Returns a selection to the moment before a mishap: it chooses that moment, plans the difference from now, writes it,
/// and checks that it stayed.
/// </summary>
internal sealed class MomentUndo : IDisposable
{
    private readonly ToolContext _context;
    private readonly EtcdClient _client;
    private readonly UndoRequest _request;
    private readonly TimelineReader _reader;
    private readonly ObjectHistory _history;
    private readonly UndeleteWriter _writer;
    private readonly HashSet<ByteString> _different = [];
    private readonly List<ByteString> _equal = [];

    /// <summary>Prepares an undo. The root is null if the keys are not those of Kubernetes.</summary>
    public MomentUndo(ToolContext context, EtcdClient client, UndoRequest request, KubernetesRoot? root)
    {
        (_context, _client, _request, _writer) = (context, client, request, new(context, client, request));
        _reader = new(client, request.Backup, request.Selection)
        {
            Root = root,
            IncludesEvents = request.IncludesExpired,
        };
        _history = new(_reader.Timelines, root);
    }

    private string Noun => _reader.Root is null ? "keys" : "objects";

    public async Task<int> RunAsync()
    {
        var choice = new MomentChoice(_context, _request, _reader);
        DateTimeOffset now = _context.Clock.GetUtcNow();
        await _reader.ReadAsync(_request.Since, now, choice.HasReadEnough);
        long start = await choice.ChooseAsync(_client, _history);
        long moment = Math.Max(1, start - 1);
        if (_request.IsNamed && _history.At(_reader.Subject!, moment) is var subject and not { IsTerminating: false })
        {
            throw new CommandException(
                ExitCode.Error,
                $"{UndeleteWriter.NameOf(_reader.Subject!)} {(subject is null ? "did not exist" : "was Terminating")} "
                + $"at revision {moment}. Nothing was restored. Without --since, the command finds the moment");
        }

        var state = new MomentState(_request, _reader, _history, moment, _context.Warn);
        await foreach (KeyValue pair in state.ReadAsync(_writer.Kv, now))
        {
            _writer.Keys.Add(pair);
        }

        long beforeWrites = await PlanAsync();
        ObjectRefusals? refusals = _reader.Root is null ? null : new(_request, _history, _writer, start, _context.Warn)
        {
            Selected = state.Selected,
            Different = _different,
        };
        _writer.RefuseHazards(_request.Command(start));
        await (refusals?.ApplyAsync() ?? Task.CompletedTask);
        _writer.Recreated.UnionWith(ReplacedOwners(moment));
        bool rescuesNamespace = _writer.Writes.Objects.Values.Any(item =>
            item.Path.Resource == BuiltInResource.Namespaces && _history.At(item.Key) is { IsTerminating: true });
        List<string> losses = await _writer.WriteAsync(rescuesNamespace ? WriteOrder.RescuePause : null);
        losses.AddRange(_request.IsDryRun || _reader.Root is null ? [] : await FindLostEqualsAsync().ToListAsync());
        string? problem =
            losses.Count > 0 ? DescribeLosses(losses, refusals, start) : FindProblem(state, refusals, start);
        Summarize(moment, beforeWrites, refusals, isComplete: problem is null);
        return problem is null ? ExitCode.Success : throw new CommandException(ExitCode.Error, problem);
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _writer.Dispose();
        _reader.Dispose();
    }

    /// <summary>Makes the plan, and returns a revision that has the values which it replaces.</summary>
    private async Task<long> PlanAsync()
    {
        var plan = new RestorePlan(_writer.Kv, _writer.Keys, Omit)
        {
            Overwrites = _request.Overwrites,
            IncludesExpired = _request.IncludesExpired,
            IsEquivalent = _reader.Root is null ? null : IsEquivalent,
        };
        await _writer.Writes.AddAsync(await plan.MakeAsync(), _reader.Root);
        ByteString any = _writer.Keys.Count > 0 ? _writer.Keys.KeyAt(0) : _request.Selection.Range.Start;
        return (await _writer.Kv.GetAsync(new() { Key = any, CountOnly = true })).Header.Revision;
    }

    /// <summary>
    /// An object that was created again with the same content is as good as the earlier one, except for a claim, to
    /// whose UID its volume is bound. An overwrite restores the UID too, because dependents name it.
    /// </summary>
    private bool IsEquivalent(KeyValue current, ByteString value)
    {
        (StoredObject now, StoredObject earlier) = (_history.Read(current), new(_reader.Root, current.Key, value));
        return (earlier.IsGenerated && current.Key != _reader.Subject
                && now is { IsGenerated: true, IsTerminating: false })
            || (now.Content == earlier.Content
                && (now.IsSameAs(earlier) || !(_request.Overwrites || earlier.Volume is not null)));
    }

    private void Omit(ByteString key, Omission reason)
    {
        if (reason == Omission.Equal)
        {
            _equal.Add(key);
        }
        else if (reason == Omission.Expired)
        {
            _writer.Skip(key, WriteOutcome.LeaseExpired);
        }
        else if (_history.At(key) is var now && !(now is { IsGenerated: true } && key != _reader.Subject))
        {
            _different.Add(key);
            string why = now?.IsTerminating == true ? "it is still Terminating" : "it has another value";
            _context.Warn($"Different: {UndeleteWriter.NameOf(key)}: {why}.");
        }
    }

    /// <summary>
    /// Returns the owners that are replaced by an earlier object. The garbage collector removes their present
    /// dependents, such as the pods of a second Deployment, only if it sees a deletion. The controller of a
    /// Service replaces its EndpointSlices itself, and may lose track of one if the Service is deleted.
    /// </summary>
    private IEnumerable<ByteString> ReplacedOwners(long moment)
    {
        IEnumerable<StoredObject> written = _writer.Writes.Objects.Values;
        HashSet<ByteString> keys = [.. written.Select(static item => item.Key)];
        HashSet<string> owners = !_request.Overwrites ? [] :
        [
            .. from key in _reader.Timelines.Keys
               where !keys.Contains(key) && _reader.Timelines.HasChangedAfter(key, moment)
               from owner in _history.At(key)?.Owners ?? []
               select owner.Uid,
        ];
        return from item in written
               where item.Path.Resource != BuiltInResource.Services
               where _history.At(item.Key)?.Uid is { } uid && uid != item.Uid && owners.Contains(uid)
               select item.Key;
    }

    /// <summary>A deletion in progress may have reached objects that were still equal in the plan.</summary>
    private async IAsyncEnumerable<string> FindLostEqualsAsync()
    {
        IEnumerable<ByteString> lasting = _equal.Where(key => _history.At(key) is { IsGenerated: false });
        foreach (ByteString[] batch in _writer.Kv.Batches(lasting, static key => key.Length))
        {
            KeyValue?[] now = await _writer.Kv.ReadAsync([.. batch.Select(key => new RangeRequest { Key = key })]);
            foreach (ByteString key in batch.Where((_, i) => now[i] is not { } it || _history.Read(it).IsTerminating))
            {
                yield return $"{key.ToStringUtf8()} was deleted meanwhile";
            }
        }
    }

    private string DescribeLosses(List<string> losses, ObjectRefusals? refusals, long start) =>
        $"{UndeleteWriter.Describe(losses)}. Stop any tool that applies other values"
        + (refusals is null ? "" : $", {ObjectRefusals.Restart}")
        + $", and run:{_request.Command(start, overwrites: true)}";

    private string? FindProblem(MomentState state, ObjectRefusals? refusals, long start) =>
        _writer.Conflicts.Count > 0
            ? $"another client wrote {_writer.Conflicts.Count} of the {Noun} meanwhile. To replace them, run:"
                + _request.Command(start, overwrites: true)
        : _different.Count > 0
            ? $"{_different.Count} of the {Noun} still differ, as `etcdctl diff --from={start - 1}` shows. "
                + $"To restore them too, run:{_request.Command(start, overwrites: true)}"
        : refusals?.Incomplete > 0 ? $"{refusals.Incomplete} of the {Noun} are not back; the lines above say why"
        : _reader.Recorded?.Ending is { } ending && !_request.IsNamed && _request.Since is not null
            ? $"{ending}, so later deletions were not restored"
        : state.Compacted > 0
            ? $"{state.Compacted} deleted {Noun} cannot be restored: their values are compacted. {BackupPast.Hint}"
        : _writer.Restored.Count + _equal.Count == 0 ? $"no {Noun} were found to restore from before revision {start}"
        : null;

    private void Summarize(long moment, long beforeWrites, ObjectRefusals? refusals, bool isComplete)
    {
        List<PlannedWrite> restored = _writer.Restored;
        int encrypted = restored.Count(write => _writer.Writes.Objects.GetValueOrDefault(write)?.IsEncrypted == true);
        string?[] notes =
        [
            $"{(_request.IsDryRun ? "Would restore" : "Restored")} {restored.Count} of {_writer.Keys.Count} {Noun} as "
                + $"of revision {moment}."
                + (_equal.Count + _different.Count == 0
                    ? ""
                    : $" Equal: {_equal.Count}. Different: {_different.Count}."),
            _writer.Expired == 0 ? null : "To restore the skipped keys too, add --include-expired.",
            moment >= _reader.Timelines.CompactedAt ? null
                : $"Keys deleted before the compaction at revision {_reader.Timelines.CompactedAt} cannot be found.",
            encrypted == 0 || refusals?.MayRememberOwners != true ? null
                : $"The owners of {encrypted} encrypted objects cannot be read. If any has two, restart "
                    + "kube-controller-manager before you delete one of them.",
            _request.IsDryRun || restored.Count == 0 || !(isComplete || _request.Overwrites) ? null
                : ImportUndo.Describe(
                    _context, [.. restored.Select(write => _writer.Keys.KeyAt(write.Index))], beforeWrites,
                    _request.Tool + "import", "restore"),
        ];
        _context.Out.Flush();
        _context.Warn(string.Join('\n', notes.OfType<string>()));
    }
}
