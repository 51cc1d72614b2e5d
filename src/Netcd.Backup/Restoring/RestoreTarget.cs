using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Core.Host.Offline;

namespace Netcd.Backup.Restoring;

/// <summary>The moment to restore; without time and revision the newest one.</summary>
/// <param name="Time">Everything that was applied until then.</param>
/// <param name="Revision">Everything before the next revision.</param>
internal sealed record RestoreTarget(DateTimeOffset? Time = null, long? Revision = null)
{
    /// <summary>If it is set, lost changes are reported here, and the newest state that is left counts.</summary>
    public Action<string>? AcceptLoss { get; init; }

    /// <summary>Returns the segments that lead to the moment. Damage in later ones does not matter.</summary>
    public IEnumerable<Segment> SegmentsOf(Chain chain) =>
        chain.Segments.Take(chain.Segments.TakeWhile(s => !(s.To >= Time || s.Revision > Revision)).Count() + 1);

    /// <summary>Returns whether the moment is before a change.</summary>
    public bool IsBefore(ChangeRecord record) => record.Time > Time || record.Revision > Revision;

    /// <summary>Picks among chains by the names of their files. Data outside these chains is not considered.</summary>
    /// <param name="chains">At least one, in the order of <see cref="Chain.AllIn"/>.</param>
    /// <exception cref="OfflineException">None has the moment, or several have different data for it.</exception>
    public Chain ChooseFrom(IReadOnlyList<Chain> chains) => Choose(BackupCatalog.Of(chains), null);

    /// <summary>Picks the chain to restore. For a time, that is the chain that had advanced furthest by then.</summary>
    /// <param name="catalog">The backups, with at least one chain.</param>
    /// <param name="archive">Their files.</param>
    /// <exception cref="OfflineException">
    /// No chain has the moment, several have different data for it, or the newest state cannot be restored.
    /// </exception>
    /// <exception cref="IOException">The store failed, the key is wrong, or a file is damaged.</exception>
    public Chain ChooseFrom(BackupCatalog catalog, BackupArchive archive) => Choose(catalog, archive);

    /// <summary>Picks a chain. A refusal lists the commands that <paramref name="commandFor"/> returns.</summary>
    internal Chain Choose(BackupCatalog catalog, BackupArchive? archive, Func<Chain, string>? commandFor = null)
    {
        // The earlier part of an outvoted timeline is sound, and may be the only record of its time.
        BackupCatalog decided = catalog.Decided();
        Chain? chosen = Find(new ChainChoice(decided, archive, commandFor))
            ?? (decided == catalog ? null : Find(new ChainChoice(catalog, archive, commandFor)));
        return chosen ?? throw new OfflineException(
            $"{DescribeMiss(catalog.Chains)}; `etcdutl backup list` shows what can be restored");
    }

    private Chain? Find(ChainChoice choice) =>
        Time is { } time ? choice.At(time) : Revision is { } number ? choice.At(number) : choice.Newest(AcceptLoss);

    private string DescribeMiss(IReadOnlyList<Chain> chains)
    {
        if (Time is not { } time)
        {
            return $"the backup does not have revision {Revision}: its oldest is {chains.Min(static chain => chain.Copy.Revision)}, its newest {chains.Max(static chain => chain.LastRevision)}";
        }

        (DateTimeOffset From, DateTimeOffset To)[] periods = [.. chains.SelectMany(static chain => chain.Periods())];
        IEnumerable<string> before = periods.Select(static period => period.To).Where(end => end < time).OrderDescending().Take(1).Select(BackupTime.Show);
        IEnumerable<string> after = periods.Select(static period => period.From).Where(start => start > time).Order().Take(1).Select(BackupTime.ShowStart);
        return $"the backup does not cover {BackupTime.Show(time)}: the nearest it has is {string.Join(" or ", before.Concat(after))}";
    }
}
