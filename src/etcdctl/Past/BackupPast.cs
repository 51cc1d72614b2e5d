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
    public const string Accuracy = "Times are those at which the changes were recorded, by the recorder's clock.";

    private static readonly Flag Location =
        Flag.Text("backup", "read the continuous backup in this directory or in s3://BUCKET/PREFIX");

    private readonly OfflineWork _work = new(context, TimeSpan.Zero);
    private BackupCatalog _all = null!;
    private BackupCatalog _selected = null!;

    public static IEnumerable<Flag> Flags => [Location, ArchiveFlags.KeyFile, BackupSelection.Timeline];

    /// <summary>Why there are changes after <see cref="NewestAsync"/> that cannot be read, or null.</summary>
    public string? Loss { get; private set; }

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
        return new(context, flags, ArchiveFlags.Open(context, invocation with { Arguments = [location] }));
    }

    /// <summary>Lists the backup anew, and returns the chain with the newest changes that can be read.</summary>
    public Task<Chain> NewestAsync() => _work.RunAsync(() =>
    {
        List();
        return Choose(new RestoreTarget());
    });

    /// <summary>Passes on all changes up to the end of the chain from <see cref="NewestAsync"/>.</summary>
    public Task ReadAllAsync(Chain newest, IChangeSink sink) => ReadAsync(sink, reader =>
    {
        BackupSelection.WarnOfOtherHistories(_all, archive, newest, context, flags);
        foreach ((Chain chain, long until) in new ChainRoute(_selected, archive, newest).Steps())
        {
            reader.Read(chain, new RestoreTarget(Revision: until));
        }

        return reader.Revision;
    });

    /// <summary>Returns the revision at a time. Call <see cref="NewestAsync"/> first.</summary>
    public Task<long> RevisionAtAsync(DateTimeOffset time) =>
        _work.RunAsync(() => new ChainChoice(_selected, archive, null).RevisionAt(Choose(new(time)), time));

    /// <summary>Passes on the changes up to one moment, and then those that lead to the state at another.</summary>
    /// <param name="from">The first moment.</param>
    /// <param name="to">The second moment.</param>
    /// <param name="sink">Receives the changes.</param>
    /// <param name="between">Is called when the first moment is reached.</param>
    /// <returns>The revisions of the two moments, and the time up to which the backup has the second chain.</returns>
    public Task<(long From, long To, DateTimeOffset End)> ReadStatesAsync(
        RestoreTarget from, RestoreTarget to, IChangeSink sink, Action between) => ReadAsync(sink, reader =>
    {
        List();
        (Chain first, Chain second) = (Choose(from), Choose(to));
        if (Loss is not null || first.Timeline.ClusterId != second.Timeline.ClusterId)
        {
            throw new OfflineException(Loss is not null
                ? $"the backup has a gap, because {Loss}. To compare up to the gap, add --to {second.LastRevision}"
                : "the two moments were recorded from different clusters: choose one with --timeline");
        }

        BackupSelection.WarnOfOtherHistories(_all, archive, second, context, flags);
        reader.Read(first, from);
        between();
        long older = reader.Revision;
        if (to.Time < reader.Time || (to.Revision ?? second.LastRevision) < older
            || new ChainRoute(_selected, archive, second).SharedWith(first) < older)
        {
            reader.Reset();
        }

        reader.Read(second, to);
        return (older, reader.Revision, second.End);
    });

    private void List()
    {
        _all = BackupSelection.CatalogOf(archive);
        _selected = BackupSelection.Selected(_all, archive, flags);
        Loss = null;
    }

    private Chain Choose(RestoreTarget target) =>
        (target with { AcceptLoss = loss => Loss = loss }).ChooseFrom(_selected, archive);

    private Task<T> ReadAsync<T>(IChangeSink sink, Func<ChangeReader, T> read) =>
        _work.RunAsync("read backup", isBytes: true, progress =>
        {
            using var disk = new ScratchDisk();
            return read(new ChangeReader(archive, disk, ScratchDisk.Database, sink, done => progress(done, 0)));
        });
}
