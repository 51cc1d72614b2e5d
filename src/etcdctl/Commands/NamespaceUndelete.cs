using Google.Protobuf;
using Netcd.Client;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Output;
using Netcd.Etcdctl.Past;
using Netcd.Etcdctl.Transfer;
using Netcd.Primitives;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using Netcd.Restoring;

namespace Netcd.Etcdctl.Commands;

/// <summary>Carries out <c>undelete --k8s-namespace</c>.</summary>
internal sealed class NamespaceUndelete(
    ToolContext context, FlagValues flags, EtcdClient client, KeySelection selection, SuggestedCommands commands)
{
    /// <summary>
    /// The garbage collector watches each resource separately, and remembers that the owners were deleted. If it sees
    /// a pod before its ReplicaSet, it deletes that ReplicaSet without looking for the Deployment again.
    /// </summary>
    private static readonly TimeSpan StagePause = TimeSpan.FromSeconds(2);

    private readonly KubernetesNamespace _space = selection.Namespace!;
    private readonly BulkKv _kv = new(client);

    /// <summary>The keys that were restored, or that would be in a dry run.</summary>
    public List<ByteString> Restored { get; } = [];

    private string Namespace => $"the namespace {_space.Name}";

    public async Task<int> RunAsync(BackupPast? backup, SinceArgument? since)
    {
        RangeResponse now = await _kv.GetAsync(new() { Key = _space.Key });
        KeyValue? current = now.Kvs.FirstOrDefault();
        RequireSettled(current);
        using RecordedPast? recorded = backup is null ? null : new(client, backup, selection);
        await (recorded?.ReadAsync(since, context.Clock.GetUtcNow(), () => HasWholeDeletion(recorded))
            ?? Task.CompletedTask);
        long began = since is null ? await FindBeginningAsync(recorded, current)
            : recorded?.Since ?? await since.RevisionAsync(client);
        long revision = Math.Max(1, began - 1);
        if (revision < recorded?.CompactedAt || revision > recorded?.End)
        {
            string reason =
                revision < recorded.CompactedAt ? recorded.Beginning : recorded.Ending ?? "it is in the future";
            throw Refusal($"revision {revision}, from before the deletion, is not known: {reason}");
        }

        using var writer = new UndeleteWriter(context, client, selection, commands);
        var plan = new NamespacePlan(_kv, _space, writer.Values, context.Warn)
        {
            IncludesExpired = flags.Bool("include-expired"),
            Now = context.Clock.GetUtcNow(),
        };
        KeyValue? own = null;
        await plan.AddAsync(
            (recorded?.StateAt(revision).ToAsyncEnumerable() ?? new SelectionScan(_kv, selection, revision).ReadAsync())
            .Select(pair => pair.Key == _space.Key ? own = pair : pair));
        if (own is null || new KubernetesObject(own.Value).IsTerminating)
        {
            throw Refusal($"{Namespace} {(own is null ? "did not exist" : "was Terminating")} at revision {revision}");
        }

        await WriteAsync(writer, plan);
        return Finish(plan, revision, now.Header.Revision, keepsNamespace: current is not null);
    }

    private static CommandException Refusal(string problem) => new(ExitCode.Error, $"{problem}. Nothing was restored");

    private static bool IsPartOfDeletion(KeyValue pair) =>
        pair.Version == 0 || new KubernetesObject(pair.Value).IsTerminating;

    /// <summary>Returns whether the state before the last deletion of the namespace was read.</summary>
    private static bool HasWholeDeletion(RecordedPast recorded)
    {
        KeyValue[] changes = [.. recorded.NamespaceChanges.SkipWhile(static pair => pair.Version > 0)];
        int active = Array.FindIndex(changes, static pair => !IsPartOfDeletion(pair));
        return active > 0 && changes[active - 1].ModRevision > recorded.CompactedAt;
    }

    private void RequireSettled(KeyValue? current)
    {
        // The mark of a deletion is a change, so an encrypted namespace that never changed does not have it.
        var content = new KubernetesObject(current?.Value ?? ByteString.Empty);
        if (content.IsTerminating || (!content.IsReadable && current?.Version > 1))
        {
            throw Refusal(content.IsReadable
                ? $"{Namespace} is still Terminating, so Kubernetes would delete the objects again. Wait until "
                    + $"`kubectl get namespace {_space.Name}` no longer finds it"
                : $"{Namespace} exists and is encrypted, so it may still be Terminating");
        }
    }

    /// <summary>Returns the revision at which the last deletion of the namespace began.</summary>
    private async Task<long> FindBeginningAsync(RecordedPast? recorded, KeyValue? current)
    {
        using var live = new KeyChanges(_space.Key);
        await (recorded is null ? new KeyPast(client).ReadChangesAsync(_space.Key, live) : Task.CompletedTask);
        IEnumerable<KeyValue> changes = recorded?.NamespaceChanges ?? live.NewestFirst().Select(static c => c.Pair);
        KeyValue[] deletion = [.. changes.SkipWhile(static pair => pair.Version > 0).TakeWhile(IsPartOfDeletion)];
        KeyValue? active =
            changes.SkipWhile(static pair => pair.Version > 0).SkipWhile(IsPartOfDeletion).FirstOrDefault();
        string history = $"`etcdctl history {ShellText.Quote(_space.Key.Span)}` shows its changes";
        if (recorded?.Ending is { } ending)
        {
            throw Refusal(
                $"{ending}, so the last deletion of {Namespace} may be missing. To restore an earlier state, give the "
                + $"revision after it in --since; {history}");
        }

        if (active is null)
        {
            string reason = (recorded?.CompactedAt ?? live.CompactedAt) == 0 ? ""
                : recorded is not null ? $": {recorded.Beginning}"
                : $": the history before revision {live.CompactedAt} is compacted. {BackupPast.Hint}";
            throw Refusal(deletion.Length == 0
                ? $"no deletion of {Namespace} was found{reason}"
                : $"the state of {Namespace} before its deletion is not known{reason}");
        }

        var before = new KubernetesObject(active.Value);
        if (!before.IsReadable)
        {
            throw Refusal(
                $"{Namespace} is encrypted, so it cannot be told which change made it Terminating. That is the first "
                + $"of the changes shortly before revision {deletion[0].ModRevision}; {history}. Give its revision in "
                + "--since");
        }

        // A second run must not revive the objects that were deleted on purpose after the first.
        return current is not null && before.Uid is { } uid && uid == new KubernetesObject(current.Value).Uid
            ? throw Refusal(
                $"the last deletion of {Namespace} is already undone. To restore the objects that are missing, add "
                + $"--since {deletion[^1].ModRevision}")
            : deletion[^1].ModRevision;
    }

    private async Task WriteAsync(UndeleteWriter writer, NamespacePlan plan)
    {
        List<(Tombstone Key, long Offset)>[] stages = plan.Stages();
        foreach ((Tombstone key, long offset) in stages.SelectMany(static stage => stage))
        {
            if (flags.Bool("dry-run"))
            {
                Report(key.Key, WriteOutcome.Written);
            }
            else
            {
                writer.Restoration.Add(key, offset);
            }
        }

        if (!flags.Bool("dry-run"))
        {
            // Reading a backup takes long enough for the namespace to be created and deleted again.
            RequireSettled((await _kv.GetAsync(new() { Key = _space.Key })).Kvs.FirstOrDefault());
            TimeSpan pause = plan.HasOwners ? StagePause : TimeSpan.Zero;
            await writer.WriteAsync([.. stages.Select(static stage => stage.Count)], pause, Report);
        }
    }

    private void Report(ByteString key, WriteOutcome outcome)
    {
        string name = TerminalText.Printable(key.ToStringUtf8());
        if (outcome == WriteOutcome.Written)
        {
            Restored.Add(key);
            context.Out.Line(name);
        }
        else
        {
            string reason = outcome == WriteOutcome.Conflict ? "it exists again" : "its lease is gone";
            context.Warn($"Skipped {name}: {reason}.");
        }
    }

    private int Finish(NamespacePlan plan, long revision, long beforeWrites, bool keepsNamespace)
    {
        bool isDryRun = flags.Bool("dry-run");
        string?[] notes =
        [
            plan.Expired == 0 ? null
                : $"Skipped {plan.Expired} events and expired leases. To restore them too, add --include-expired.",
            plan.Unreadable == 0 ? null
                : $"Warning: {plan.Unreadable} objects are encrypted. Their owners are guessed, and Kubernetes deletes "
                    + "again any that were already being deleted.",
            keepsNamespace
                ? $"Warning: {Namespace} exists again, so its earlier labels and annotations are not restored."
                : null,
            $"{(isDryRun ? "Would restore" : "Restored")} {Restored.Count} objects as of revision {revision}.",
            isDryRun || Restored.Count == 0 ? null
                : ImportUndo.Describe(Restored, beforeWrites, commands.Complete("etcdctl import"), "restore"),
        ];
        context.Out.Flush();
        context.Warn(string.Join('\n', notes.OfType<string>()));
        return plan.Conflicts > 0
            ? throw new CommandException(
                ExitCode.Error,
                $"{plan.Conflicts} Services cannot be restored, because their addresses or node ports are in use. "
                + "Create them anew with kubectl; `etcdctl history KEY` shows what they were")
            : Restored.Count > 0 ? ExitCode.Success
            : throw new CommandException(ExitCode.Error, $"no object of {Namespace} is missing");
    }
}
