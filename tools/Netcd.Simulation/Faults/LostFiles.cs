using Netcd.Core.Bootstrap;
using Netcd.Simulation.Cluster;
using Netcd.Storage.Disk.Memory;
using Netcd.Storage.Snapshots;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Simulation.Faults;

/// <summary>
/// A member that was stopped in order comes back with a part of its files lost, emptied, or taken from an earlier copy. It has to refuse to start and
/// leave every byte, whereupon the operator puts the files back; or it has to know every entry that it knew.
/// </summary>
internal sealed class LostFiles
{
    private const string Log = "/data/member/wal";
    private const string Snapshots = "/data/member/snap";

    private readonly MemoryDisk _whole;
    private readonly MemoryDisk _left;
    private readonly ulong _end;
    private readonly ulong _endLeft;

    private LostFiles(MemoryDisk whole, MemoryDisk left, ulong end, ulong endLeft)
    {
        _whole = whole;
        _left = left;
        _end = end;
        _endLeft = endLeft;
    }

    /// <summary>Whether the part is the database, which only another member can replace.</summary>
    public bool IsDatabase { get; private init; }

    /// <summary>Takes something away from the disk of a stopped machine.</summary>
    /// <param name="machine">The machine.</param>
    /// <param name="earlier">A copy of an earlier time; null for files that are gone altogether.</param>
    /// <param name="applied">Index up to which its database holds everything.</param>
    /// <param name="mayTakeDatabase">Whether the cluster can repair one more database.</param>
    /// <param name="random">The seed's choice.</param>
    /// <returns>Null when nothing was touched: there is nothing to lose, or nobody could know that it is missing.</returns>
    public static LostFiles? Strike(
        SimMachine machine, MemoryDisk? earlier, ulong applied, bool mayTakeDatabase, Random random)
    {
        MemoryDisk whole = machine.Disk.Clone();
        string[] names = PickPart(whole, random);
        foreach (string path in names)
        {
            machine.Disk.Delete(path);
        }

        if (earlier is not null)
        {
            string folder = Path.GetDirectoryName(names.FirstOrDefault()) ?? Log;
            foreach (string path in Files(earlier, folder).Where(path => KindOf(path) == KindOf(names.FirstOrDefault() ?? path)))
            {
                machine.Disk.WriteFile(path, earlier.ReadFile(path));
            }
        }
        else if (random.Next(3) == 0)
        {
            foreach (string path in names)
            {
                machine.Disk.WriteFile(path, []);
            }
        }

        ulong end = EndOf(whole) ?? 0;
        ulong endLeft = EndOf(machine.Disk) ?? 0;

        // What was received but not applied before the stop stands in the log alone: where that is cut, nothing tells of it.
        bool isDatabase = names is [Snapshots + "/db"];
        if (names.Length == 0 || (endLeft < end && endLeft >= applied) || (isDatabase && !mayTakeDatabase))
        {
            machine.Disk.ReplaceWith(whole);
            return null;
        }

        return new LostFiles(whole, machine.Disk.Clone(), end, endLeft) { IsDatabase = isDatabase };
    }

    /// <summary>What is wrong with a start on these files, or null.</summary>
    public string? JudgeStart() => _endLeft < _end ? $"it started on a log that ends at entry {_endLeft}, and had one that ended at {_end}" : null;

    /// <summary>What is wrong with a refusal, or null; then puts the files back.</summary>
    public string? JudgeRefusal(SimMachine machine, Exception reason)
    {
        string[] changed = [.. Files(machine.Disk, "/data").Union(Files(_left, "/data")).Where(path => !AreEqual(machine.Disk, _left, path))];
        machine.Disk.ReplaceWith(_whole);
        return reason is not (BootstrapException or WalException) ? $"it gave no reason that an operator understands: {reason}"
            : changed.Length > 0 ? $"it refused to start ({reason.Message}), but changed {string.Join(", ", changed)}"
            : null;
    }

    private static string[] PickPart(MemoryDisk disk, Random random)
    {
        string[] segments = [.. Files(disk, Log)];
        string[] snapshots = [.. Files(disk, Snapshots).Where(static path => KindOf(path) == ".snap")];
        return random.Next(6) switch
        {
            0 => segments,
            1 => segments[^1..],
            2 => [segments[random.Next(segments.Length)]],
            3 => snapshots,
            4 => snapshots.Length > 0 ? snapshots[^1..] : [],
            _ => [Snapshots + "/db"],
        };
    }

    private static string KindOf(string path) => Path.GetExtension(path);

    private static IEnumerable<string> Files(MemoryDisk disk, string folder) => disk.List(folder).SelectMany(name =>
        disk.DirectoryExists($"{folder}/{name}") ? Files(disk, $"{folder}/{name}") : KindOf(name) == ".tmp" ? [] : [$"{folder}/{name}"]);

    private static bool AreEqual(MemoryDisk one, MemoryDisk other, string path) =>
        one.FileExists(path) && other.FileExists(path) && one.ReadFile(path).AsSpan().SequenceEqual(other.ReadFile(path));

    /// <summary>Index of the last entry that a start would find; null when it finds no log that can be read.</summary>
    private static ulong? EndOf(MemoryDisk disk)
    {
        try
        {
            IReadOnlyList<WalSnapshotMark> marks = WalReader.ValidSnapshotMarks(disk, Log, NullLog.Instance);
            RaftSnapshot? snapshot = SnapshotDirectory.FindNewest(disk, Snapshots, marks);
            return WalReader.ReadAll(disk, Log, snapshot is null ? marks.OrderBy(static m => m.Index).LastOrDefault() : new WalSnapshotMark(snapshot.Index, snapshot.Term), NullLog.Instance).LastIndex;
        }
        catch (WalException)
        {
            return null;
        }
    }
}
