using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.Etcdctl.Past;
using Netcd.Etcdctl.Session;
using Netcd.Etcdctl.Undo;
using Netcd.Protocol.Errors;
using Netcd.Restoring;
using Netcd.Restoring.Kubernetes;

namespace Netcd.Etcdctl.Commands;

/// <summary>The undelete command.</summary>
internal static class UndeleteCommand
{
    public static Command<CtlContext> Undelete { get; } = new()
    {
        Usage = "undelete [options] <key>",
        NeedsFullName = true,
        Summary = "Undoes a deletion or change of a key, prefix, Kubernetes namespace or object",
        Description =
            """
            Returns the selection to the moment before the mishap began, and checks that it stays. If several moments
            are possible, it lists them and you choose with --since or --rev. After a compaction, add --backup.
            Existing keys are changed only with --overwrite, and newer keys are never deleted.
            A key gets its lease back if that lease still exists. With --prefix, released locks and keys whose lease is
            gone are listed and skipped, because they would never expire and a lock would stay taken.
            --k8s-namespace and --k8s-object need no key. Kubernetes objects come back with what was deleted because of
            them. The command refuses what would harm the cluster or not stay, and prints the step that leads on.
            Exits with status 0 only if the selection is back and has stayed. For keys that are not Kubernetes objects,
            that means it has restored a key, and every chosen key that it does not skip.

              etcdctl undelete --k8s-namespace shop --backup s3://bucket/prod
              etcdctl undelete --k8s-namespace shop --k8s-object deploy/web --overwrite
              etcdctl undelete --prefix --dry-run config/
              etcdctl undelete --prefix --since 10m config/
            """,
        Flags =
        [
            Flag.Switch("prefix", "restore deleted keys that have the given prefix"),
            Flag.Number("rev", "restore only the keys whose last deletion has this revision"),
            Flag.Text(
                "since",
                "undo what happened since this revision (1 means all), an age such as 10m, or a time as in diff"),
            Flag.Switch("overwrite", "also return changed keys to that moment, including Terminating objects"),
            Flag.Switch("dry-run", "list the keys that would be restored without restoring them"),
            Flag.Switch("include-expired", "also restore released locks, events, and keys whose lease is gone"),
            KeySelection.NamespaceFlag,
            KeySelection.ObjectFlag,
            .. BackupPast.Flags,
        ],
        Run = RunAsync,
    };

    private static async Task<int> RunAsync(CtlContext context, Invocation invocation)
    {
        FlagValues flags = invocation.Flags;
        var selection = KeySelection.Of(invocation, "undelete");
        if (flags.IsSet("rev") && (flags.IsSet("since") || flags.Int64("rev") <= 0))
        {
            throw CommandException.BadArguments("give a positive revision in either --rev or --since");
        }

        SinceArgument? since = flags.IsSet("since") ? SinceArgument.Parse(flags.Text("since"), context) : null;
        if (selection.Root is { } named && (flags.IsSet("rev") || selection.Key != named.Prefix))
        {
            throw CommandException.BadArguments(
                "a namespace or an object is restored whole, so it takes neither --rev nor the prefix of a resource");
        }

        string tool = new SuggestedCommands(flags).Complete("etcdctl ")!;
        var request = new UndoRequest(invocation, selection, since, BackupPast.Of(context, invocation), tool);
        await using CtlSession session = await CtlSession.OpenAsync(context, invocation, expectsRefusals: true);
        using var lastValues = new LastValueUndo(context, session.Client, request);
        return await session.TryAsync(UndoAsync(), explain: error => error != EtcdError.Compacted.Message() ? error
            : request.IsNamed ? $"{error}. {BackupPast.Hint}"
            : $"the keys were just compacted{lastValues.BackupAdvice}");

        async Task<int> UndoAsync()
        {
            var kv = new BulkKv(session.Client);
            KubernetesRoot? root = await KubernetesRoot.FindAsync(kv, selection.Key);
            root = selection.Root is { } given && given.Prefix != root?.Prefix ? given : root;

            // Events and leases have no mishap and no consequences, so a prefix of them is an ordinary one.
            bool isTransient = !request.IsNamed && selection.IsPrefix
                && StoredObject.IsTransient((root ?? KubernetesRoot.Default).PathOf(selection.Key.Span));
            if ((root is null || isTransient) && !request.Overwrites)
            {
                // The mishap may have taken the whole cluster, or the prefix may lie above the API server's.
                await lastValues.ReadAsync();
                if (isTransient || lastValues.DeletedObject is not { } key)
                {
                    return await lastValues.RestoreAsync();
                }

                root = await KubernetesRoot.FindAsync(kv, key) ?? KubernetesRoot.GuessFor(key);
            }

            using var undo = new MomentUndo(context, session.Client, request, root);
            return await undo.RunAsync();
        }
    }
}
