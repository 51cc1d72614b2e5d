using System.Text;
using System.Text.RegularExpressions;
using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Restoring;
using Netcd.Core.Host.Offline;
using Netcd.Simulation.Cluster;
using Netcd.Storage.Disk.Memory;

namespace Netcd.Simulation.Verification;

/// <summary>
/// Checks the rules of restores and expiry in a location that several histories share. Each write creates a key that
/// is unique and never deleted, so one backup contains another exactly if it has all of that one's keys.
/// </summary>
internal sealed partial class HistoryCheck(SimCluster cluster, BackupArchive archive, TimeSpan keep)
{
    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    private readonly Dictionary<string, StoredFile> _files = [];
    private readonly HashSet<string> _recorded = [];
    private TimeSpan _recordedTime;
    private int _writes;

    /// <summary>Whether everything so far was ordinary life, after which a restore must not ask.</summary>
    public bool IsOrdinary { get; set; } = true;

    /// <summary>Whether the recorders could prove all containment so far. Nothing may then warn or stay.</summary>
    public bool IsProvable { get; set; } = true;

    public string NextKey() => $"write-{++_writes:d4}";

    /// <summary>Lets time pass, and checks each deletion.</summary>
    public void Pass(int seconds, bool isRecorded)
    {
        for (int second = 0; second < seconds; second++)
        {
            cluster.Schedule.TryRun(static () => false, PollInterval);
            _recordedTime += isRecorded ? PollInterval : TimeSpan.Zero;
            CheckFiles();
        }
    }

    /// <summary>Restores without flags, and checks that old copies have expired.</summary>
    public void CheckRestore()
    {
        CheckFiles();
        var catalog = BackupCatalog.Read(archive.Store);
        try
        {
            Chain chain = new RestoreTarget().ChooseFrom(catalog, archive);
            var disk = new MemoryDisk();
            new ChainReplay(archive, disk).WriteTo("/db", chain, new RestoreTarget());
            string[] lost = [.. _recorded.Except(KeysIn(disk.ReadFile("/db"))).Order(StringComparer.Ordinal)];
            bool warns = Rivals(catalog, chain).Any();
            Require(lost.Length == 0 || warns, "a silent restore is complete", $"it lacks {string.Join(' ', lost)}");
            Require(lost.Length == 0 || !IsOrdinary, "ordinary restore", "it does not take the newest data");
            Require(!warns || !IsProvable, "ordinary restore", "it warns, although containment can be proven");
        }
        catch (OfflineException e)
        {
            cluster.Trace.Line("restore", e.Message);
            Require(!IsOrdinary, "ordinary restore", $"it refuses: {e.Message}");
        }

        foreach ((string name, StoredFile file) in _files.Where(static file => file.Key.Contains("/full-")))
        {
            Require(!IsProvable || _recordedTime - file.RecordedTime < 2 * keep, "backups expire", $"{name} stays");
        }
    }

    [GeneratedRegex(@"write-\d{4}")]
    private static partial Regex KeyPattern { get; }

    private static IEnumerable<string> KeysIn(ReadOnlySpan<byte> data) =>
        KeyPattern.Matches(Encoding.Latin1.GetString(data)).Select(static match => match.Value);

    private IEnumerable<TimelineExtent> Rivals(BackupCatalog catalog, Chain chain)
    {
        var comparison = new Comparison(catalog, archive);
        return comparison.RivalsOf(chain.Timeline, comparison.Of(chain.Timeline), chain.LastRevision);
    }

    private void CheckFiles()
    {
        HashSet<string> names = [.. archive.Store.List("").SelectMany(folder => archive.Store.List(folder)
            .Where(static name => name.Split('-')[0] is "full" or "changes").Select(name => $"{folder}/{name}"))];
        foreach (string name in names.Where(name => !_files.ContainsKey(name)))
        {
            string[] keys = [.. archive.Read(name).SelectMany(static block => KeysIn(block.Span))];
            _files[name] = new(keys, cluster.Schedule.Now, _recordedTime);
            _recorded.UnionWith(keys);
        }

        foreach ((string name, StoredFile file) in _files.Where(file => !names.Contains(file.Key)).ToArray())
        {
            // An event can run for some seconds before its files are first seen.
            TimeSpan age = TimeSpan.FromTicks(cluster.Schedule.Now - file.FirstSeen);
            Require(age > keep / 2, "nothing expires early", $"{name} was deleted after {age.TotalSeconds:F0} s");
            _files.Remove(name);
        }

        string[] lost = [.. _recorded.Except(_files.Values.SelectMany(static file => file.Keys))];
        Require(lost.Length == 0, "only contained data expires", $"no backup has {string.Join(' ', lost)}");
    }

    private void Require(bool holds, string invariant, string text)
    {
        if (!holds)
        {
            cluster.Violations.Add(invariant, text);
        }
    }

    private sealed record StoredFile(string[] Keys, long FirstSeen, TimeSpan RecordedTime);
}
