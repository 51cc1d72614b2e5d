using System.Text;
using System.Text.RegularExpressions;
using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Restoring;
using Netcd.Core.Host.Offline;
using Netcd.Core.State.Backend;
using Netcd.Simulation.Cluster;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk.Memory;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Simulation.Verification;

/// <summary>
/// Checks that only a mishap destroys the last copy of an acknowledged write, and that recovery makes no false promise.
/// Each write has a unique key, which the check looks for in all databases, WALs and backups.
/// </summary>
internal sealed partial class LastCopyCheck(SimCluster cluster, BackupArchive archive)
{
    private readonly HashSet<string> _expected = [];
    private HashSet<string> _backedUp = [];
    private int _writes;

    /// <summary>Whether a mishap has broken the conditions that recovery states for its promise.</summary>
    public bool HasForked { get; set; }

    public string NextKey() => $"write-{++_writes:d4}";

    public void OnAcknowledged(string key) => _expected.Add(key);

    /// <summary>Lets a mishap destroy files, and stops expecting the writes that it took with it.</summary>
    public void Excuse(Action mishap)
    {
        CheckCopies();
        mishap();
        _expected.IntersectWith(OnDisks().Concat(_backedUp));
    }

    /// <summary>Checks that every expected write exists. No backup may expire, because a run is short.</summary>
    public void CheckCopies()
    {
        HashSet<string> backedUp = [.. Chain.AllIn(archive.Store).SelectMany(InBackup)];
        Require("backups stay", "no backup has", _backedUp.Except(backedUp));
        _backedUp = backedUp;
        Require("last copy stays", "no directory or backup has", _expected.Except(OnDisks()).Except(backedUp));
    }

    /// <summary>Checks what recovery says about the directories of some machines.</summary>
    public void CheckRecovery(IEnumerable<SimMachine> machines)
    {
        MemoryDisk[] disks = [.. machines.Select(static machine => machine.Disk.Clone())];
        ClusterRecovery recovery;
        try
        {
            recovery = new([.. disks.Select(static disk => Survivor.Read(disk, "/data"))]);
        }
        catch (OfflineException e)
        {
            cluster.Trace.Line("recover", $"refuses: {e.Message}");
            return;
        }

        cluster.Trace.Line("recover", $"{disks.Length} directories, complete: {recovery.IsComplete}");
        if (recovery.IsComplete)
        {
            MemoryDisk best = disks[recovery.Survivors.ToList().IndexOf(recovery.Best)];
            IEnumerable<string> promised =
                HasForked ? _expected.Intersect(disks.SelectMany(static disk => Below(disk, "/data"))) : _expected;
            Require("nothing is lost", "a complete recovery lacks", promised.Except(Below(best, "/data/member")));
        }
    }

    [GeneratedRegex(@"write-\d{4}")]
    private static partial Regex KeyPattern { get; }

    private static IEnumerable<string> KeysIn(ReadOnlySpan<byte> data) =>
        KeyPattern.Matches(Encoding.Latin1.GetString(data)).Select(static match => match.Value);

    private static IEnumerable<string> Below(MemoryDisk disk, string path) =>
        disk.FileExists(path) ? Path.GetFileName(path) == "db" ? InDatabase(disk, path) : []
        : Path.GetFileName(path) == "wal" && WriteAheadLog.Exists(disk, path) ? InWal(disk, path)
        : disk.List(path).SelectMany(name => Below(disk, Path.Join(path, name)));

    private static IEnumerable<string> InWal(MemoryDisk disk, string path)
    {
        WalSnapshotMark start = WalReader.ValidSnapshotMarks(disk, path, NullLog.Instance).MaxBy(static m => m.Index);
        return WalReader.ReadAll(disk, path, start, NullLog.Instance).Entries.SelectMany(e => KeysIn(e.Data.Span));
    }

    private static List<string> InDatabase(MemoryDisk disk, string path)
    {
        List<string> keys = [];
        using BoltDatabase database = OfflineDatabase.Open(disk, path, NullLog.Instance);
        using ReadTransaction transaction = database.BeginRead();
        new BoltReader(transaction).ForEach(BucketId.Key, (_, pair) =>
        {
            keys.AddRange(KeysIn(pair));
            return true;
        });
        return keys;
    }

    private IEnumerable<string> OnDisks() => cluster.Machines.SelectMany(static m => Below(m.Disk.Clone(), "/"));

    // A later compaction in the same chain removes a write, so each file of changes is searched too.
    private IEnumerable<string> InBackup(Chain chain)
    {
        var disk = new MemoryDisk();
        new ChainReplay(archive, disk).WriteTo("/db", chain with { Segments = [] }, new RestoreTarget());
        return InDatabase(disk, "/db").Concat(chain.Segments.Where(static segment => segment.After < segment.Last)
            .SelectMany(segment => archive.Read(chain.Timeline.PathOf(segment.Name)))
            .SelectMany(static block => KeysIn(block.Span)));
    }

    private void Require(string invariant, string text, IEnumerable<string> missing)
    {
        if (missing.Order(StringComparer.Ordinal).ToArray() is [_, ..] keys)
        {
            cluster.Violations.Add(invariant, $"{text} {string.Join(", ", keys)}");
        }
    }
}
