using Google.Protobuf;
using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Restoring;
using Netcd.Client;
using Netcd.CommandLine.Answers;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Offline;
using Netcd.CommandLine.Output;
using Netcd.Core.Host.Offline;
using Netcd.Etcdctl.Past;
using Netcd.Etcdctl.Session;
using Netcd.Etcdctl.Transfer;
using Netcd.Primitives;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Mvcc;
using Netcd.Restoring;
using Netcd.Storage.Disk;
using Netcd.Storage.Disk.Local;

namespace Netcd.Etcdctl.Commands;

/// <summary>The export command.</summary>
internal sealed class ExportCommand(CtlContext context, Invocation invocation, KeySelection selection, long revision)
{
    private static readonly Flag[] BackupOnly = [BackupSelection.At, ArchiveFlags.KeyFile, BackupSelection.Timeline];

    private readonly ExportWriter _writer = new(context.Out, selection.Key, selection.Namespace?.Name);
    private readonly OfflineWork _work = new(context, TimeSpan.Zero);
    private readonly LocalDisk _disk = new();

    public static Command<CtlContext> Export { get; } = new()
    {
        Usage = "export [options] [prefix]",
        NeedsFullName = true,
        Summary = "Prints keys as JSON lines, from the cluster, a snapshot or a backup",
        Description =
            """
            Prints the keys with the prefix, or all keys, as of one revision and in key order. `import` reads them.
            With --from, it needs no server. A continuous backup needs room for twice the database in TMPDIR, and takes
            its S3 settings from the environment, as `backup` does.

              etcdctl export /app/ > app.jsonl
              etcdctl export /app/ --from snapshot.db > app.jsonl
              etcdctl export /app/ --from s3://bucket/prod --at "20 minutes ago" | etcdctl import --dry-run -
            """,
        Flags =
        [
            Flag.Text("prefix", "optional, as in get: the argument is always a prefix") with { IsValueOptional = true },
            Flag.Number("rev", "the revision to export (0 means the newest)"),
            Flag.Number("revision", "another name for --rev, as in etcdutl restore"),
            Flag.Text("from", "read a snapshot file, or a continuous backup in a directory or s3://BUCKET/PREFIX"),
            .. BackupOnly,
            KeySelection.NamespaceFlag,
        ],
        Run = RunAsync,
    };

    private static async Task<int> RunAsync(CtlContext context, Invocation invocation)
    {
        FlagValues flags = invocation.Flags;
        long revision = flags.Int64(flags.IsSet("rev") ? "rev" : "revision");
        string[] prefixes = [.. invocation.Arguments, .. flags.Text("prefix") is [_, ..] p ? (string[])[p] : []];
        if (prefixes.Length > 1 || revision < 0 || (flags.IsSet("rev") && flags.IsSet("revision")))
        {
            throw CommandException.BadArguments("export takes at most one prefix and one positive revision");
        }

        if (Printer.From(context, flags).Format is not (OutputFormat.Simple or OutputFormat.Json))
        {
            throw new CommandException(ExitCode.BadFeature, "export prints only JSON lines: remove --write-out");
        }

        string from = flags.Text("from");
        ArgumentBytes.RequireText([from, .. BackupOnly.Select(flag => flags.Text(flag.Name))]);
        bool isBackup = from.Contains("://", StringComparison.Ordinal) || Directory.Exists(from);
        if (flags.IsSet("from") && !isBackup && !File.Exists(from))
        {
            throw new CommandException(ExitCode.Error, $"cannot find a snapshot or backup at --from \"{from}\"");
        }

        if (!isBackup && Array.Find(BackupOnly, flag => flags.IsSet(flag.Name)) is { } unusable)
        {
            throw CommandException.BadArguments(
                $"--{unusable.Name} needs a continuous backup in --from; a cluster or a snapshot takes only --rev");
        }

        ByteString prefix = KvArguments.BytesOf(prefixes is [var given] ? given : "");
        var export = new ExportCommand(context, invocation, KeySelection.Of(prefix, flags), revision);
        long exported = await (isBackup ? export.FromBackupAsync(from)
            : flags.IsSet("from") ? export.FromSnapshotAsync(from)
            : export.FromClusterAsync());
        export._writer.End();
        long count = export._writer.Count;
        context.Warn($"Exported {count} {(count == 1 ? "key" : "keys")} at revision {exported}.");
        return ExitCode.Success;
    }

    private async Task<long> FromClusterAsync()
    {
        await using CtlSession session = BulkClient.Prepare(context, invocation, readsInput: false);
        await using EtcdClient client = await BulkClient.ConnectAsync(session);
        return await session.TryAsync(ReadAsync(), explain: static error => error == EtcdError.Compacted.Message()
            ? $"{error}; export a newer revision, or read a snapshot or backup with --from"
            : error);

        async Task<long> ReadAsync()
        {
            var scan = new SelectionScan(new BulkKv(client), selection, revision);
            ProgressLine? line = context.Out.IsTerminal ? null : new(context, "export");
            await foreach (KeyValue pair in scan.ReadAsync())
            {
                _writer.Write(pair);
                line?.ShowCount(_writer.Count, scan.Total);
            }

            return scan.Revision;
        }
    }

    private async Task<long> FromSnapshotAsync(string path)
    {
        bool isVerified = await _work.RunAsync(
            "verify", isBytes: true, progress => SnapshotFile.Verify(_disk, path, progress.Invoke));
        long exported = await FromDatabaseAsync(_disk, path, revision);
        if (!isVerified)
        {
            context.Warn(AdjacentWal.FindWarning(_disk, path) is { } warning
                ? $"Warning: {warning}."
                : $"Warning: {path} has no checksum. A member's database may lack the newest writes.");
        }

        return exported;
    }

    private async Task<long> FromBackupAsync(string location)
    {
        if (File.Exists(OfflineDatabase.PathIn(location)))
        {
            throw CommandException.BadArguments(
                $"{location} is a data directory: stop its member and use --from "
                + ShellText.Quote(OfflineDatabase.PathIn(location)));
        }

        BackupArchive archive = ArchiveFlags.Open(context, invocation with { Arguments = [location] });
        RestoreTarget target = BackupSelection.TargetOf(invocation.Flags, context, revision == 0 ? null : revision);
        if (target.Time is { } time)
        {
            context.Warn($"Exporting the state as of {BackupTime.Show(time)}");
        }

        using ScratchDisk scratch = await _work.RunAsync(static () => new ScratchDisk());
        await _work.RunAsync("read backup", isBytes: true, progress =>
        {
            BackupCatalog catalog = BackupSelection.CatalogOf(archive);
            return BackupSelection.Find(catalog, archive, target, "etcdctl export", context, invocation)
                .WriteTo(ScratchDisk.Database, new ChainReplay(archive, scratch, progress.Invoke));
        });
        return await FromDatabaseAsync(scratch, ScratchDisk.Database, 0);
    }

    private Task<long> FromDatabaseAsync(IDisk disk, string path, long wanted) => _work.RunAsync(
        "export",
        isBytes: false,
        progress => new OfflineKeys(selection.Key, progress.Invoke).Read(disk, path, wanted, pair =>
        {
            if (selection.Contains(pair.Key.Span))
            {
                _writer.Write(pair);
            }
        }));
}
