using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Restoring;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Offline;
using Netcd.Core.Host.Offline;

namespace Netcd.Etcdctl.Past;

/// <summary>Reads changes from the continuous backup in <c>--backup</c>. Failures are command exceptions.</summary>
internal sealed class BackupPast(ToolContext context, FlagValues flags, BackupArchive archive)
{
    /// <summary>The advice for history that the cluster lacks.</summary>
    public const string Hint = "To read a continuous backup instead, add --backup LOCATION";

    /// <summary>Says how exact the times are.</summary>
    public const string Accuracy = "Times show when the backup recorded each change.";

    private static readonly Flag Location =
        Flag.Text("backup", "read the continuous backup in this directory or in s3://BUCKET/PREFIX");

    private readonly OfflineWork _work = new(context, TimeSpan.Zero);
    private readonly Action<string> _warn = BackupSelection.WarningsOf(context);
    private BackupCatalog _all = null!;
    private BackupMoment _newest = null!;
    private string? _newer;

    public static IEnumerable<Flag> Flags => [Location, ArchiveFlags.KeyFile, BackupSelection.Timeline];

    /// <summary>Why the last read has ended before the newest changes that were recorded, or null.</summary>
    public string? Loss { get; private set; }

    /// <summary>Names the files or keys whose lack has cost the last read some changes, or is null.</summary>
    public string? Lack { get; private set; }

    /// <summary>The full copy from which <see cref="NewestAsync"/> has listed, or null if it has listed all.</summary>
    public FullCopy? ListedFrom { get; private set; }

    /// <summary>Returns the backup that the flags name, or null if they name none.</summary>
    public static BackupPast? Of(ToolContext context, Invocation invocation)
    {
        FlagValues flags = invocation.Flags;
        if (!flags.IsSet(Location.Name))
        {
            return Flags.FirstOrDefault(flag => flags.IsSet(flag.Name)) is { } unusable
                ? throw CommandException.BadArguments($"--{unusable.Name} needs --{Location.Name}")
                : null;
        }

        ArgumentBytes.RequireText([.. Flags.Select(flag => flags.Text(flag.Name))]);
        string location = flags.Text(Location.Name);
        BackupArchive opened = ArchiveFlags.Open(context, invocation with { Arguments = [location] });
        return new(context, flags, opened.WithUnencrypted());
    }

    /// <summary>Lists the backup again, and returns the chain with the newest changes.</summary>
    /// <param name="isOldEnough">Selects the full copies before which nothing is needed. Null lists everything.</param>
    public Task<Chain> NewestAsync(Func<FullCopy, bool>? isOldEnough = null) => _work.RunAsync(() =>
    {
        List(isOldEnough);
        _newest = Find(new RestoreTarget());
        Loss = _newer;
        return _newest.Chain;
    });

    /// <summary>Passes on a state and all later changes. Call <see cref="NewestAsync"/> first.</summary>
    /// <param name="sink">Receives the changes.</param>
    /// <param name="from">The revision, or null for the first that the backup has.</param>
    /// <returns>The last revision that could be read.</returns>
    public Task<long> ReadAsync(IChangeSink sink, long? from = null) => ReadAsync(sink, reader =>
    {
        BackupSelection.WarnOfOtherHistories(_all, archive, _newest.Chain, _warn, flags);
        long last = _newest.Chain.LastRevision;
        reader.Read(_newest.Files, Math.Min(last, from ?? ChangeReader.StartOf(_newest.Files, last)), last);
        Lack = reader.Lack;
        Loss = reader.Revision < last ? Lack : _newer;
        return reader.Revision > 0 ? reader.Revision : throw new OfflineException(Lack!);
    });

    /// <summary>Returns the revision at a time. Call <see cref="NewestAsync"/> first.</summary>
    public Task<long> RevisionAtAsync(DateTimeOffset time) => _work.RunAsync(() => Find(new(time)).Revision());

    /// <summary>Passes on the changes up to one moment, and then those that lead to the state at another.</summary>
    /// <param name="from">The first moment.</param>
    /// <param name="to">The second moment.</param>
    /// <param name="sink">Receives the changes.</param>
    /// <param name="between">Is called when the first moment is reached.</param>
    /// <returns>The revisions of the two moments, and the time up to which the backup has the second chain.</returns>
    public Task<(long From, long To, DateTimeOffset End)> ReadStatesAsync(
        RestoreTarget from, RestoreTarget to, IChangeSink sink, Action between) => ReadAsync(sink, reader =>
    {
        List(null);
        (BackupMoment first, BackupMoment second) = (Find(from), Find(to));
        if (_newer is not null || first.Chain.Timeline.ClusterId != second.Chain.Timeline.ClusterId)
        {
            throw _newer is not null
                ? Gap(_newer, second.Chain.LastRevision)
                : new("the two moments were recorded from different clusters: choose one with --timeline");
        }

        BackupSelection.WarnOfOtherHistories(_all, archive, second.Chain, _warn, flags);
        (long older, long newer) = (first.Revision(), second.Revision());
        ReadState(first, older);
        between();
        if (newer < older || second.Files.SharedWith(first.Chain.Timeline) < older)
        {
            reader.Reset();
        }

        ReadState(second, newer);
        return (older, newer, second.Chain.End);

        void ReadState(BackupMoment moment, long revision)
        {
            reader.Read(moment.Files, revision, revision);
            if (reader.Revision < revision)
            {
                throw Gap(reader.Lack!, reader.Revision);
            }
        }
    });

    private static OfflineException Gap(string reason, long reached) => reached == 0
        ? new(reason)
        : new($"the backup has a gap, because {reason}. It can compare the revisions up to {reached}");

    private void List(Func<FullCopy, bool>? isOldEnough)
    {
        var recent = isOldEnough is null || flags.IsSet(BackupSelection.Timeline.Name)
            ? null
            : BackupCatalog.ReadRecent(archive.Store, isOldEnough);
        (_all, ListedFrom, _newer) = (recent?.Catalog ?? BackupSelection.CatalogOf(archive), recent?.Start, null);
    }

    private BackupMoment Find(RestoreTarget target)
    {
        try
        {
            return Find(target, catalog => target.ChooseFrom(catalog, archive));
        }
        catch (OfflineException) when (target.Time is null && !(target.Revision > _all.NewestRevision))
        {
            // The newest files may be lost. And the history in a later full copy may have a revision without a file.
            RestoreTarget newest = new() { AcceptLoss = loss => _newer = target.Revision is null ? loss : _newer };
            return Find(target, catalog => newest.ChooseFrom(catalog.WithDetached(), archive));
        }
    }

    private BackupMoment Find(RestoreTarget target, Func<BackupCatalog, Chain> choose) =>
        BackupSelection.Find(_all, archive, target, flags, _warn, choose);

    private Task<T> ReadAsync<T>(IChangeSink sink, Func<ChangeReader, T> read) =>
        _work.RunAsync("read backup", isBytes: true, progress =>
        {
            using var disk = new ScratchDisk();
            return read(new ChangeReader(archive, disk, ScratchDisk.Database, sink, done => progress(done, 0)));
        });
}
