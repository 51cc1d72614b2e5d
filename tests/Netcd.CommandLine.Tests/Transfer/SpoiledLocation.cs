using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Restoring;
using Netcd.Backup.Stores;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk.Memory;
using Netcd.Telemetry.Logging;
using Netcd.TestSupport;

namespace Netcd.CommandLine.Tests.Transfer;

/// <summary>
/// A copy of a backup in which random files are damaged, removed or unreadable, and for which a key may be missing. It
/// works out what the other files still contain without the code that chooses among them.
/// </summary>
internal sealed class SpoiledLocation : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly List<Content> _usable = [];
    private readonly bool _hasKeyFile;

    public SpoiledLocation(SimulatedBackup backup, Random random)
    {
        string[] keys = [.. backup.Keys.Where(key => key.Length > 0 && random.Next(5) > 0)];
        Array.ForEach(keys, key => File.WriteAllText(_folder[key], key));
        (KeyFlags, _hasKeyFile) = ([.. keys.Select(key => $"--key-file={_folder[key]}")], keys.Length > 0);
        var store = new FolderStore(backup.Files, SimulatedBackup.Location);
        double share = random.GetItems([0.03, 0.1, 0.3, 0.5], 1)[0];
        foreach (Timeline timeline in BackupCatalog.Read(store).Timelines)
        {
            string key = backup.Keys.First(key => !timeline.NeedsOtherKey(new(store, SimulatedBackup.KeyOf(key))));
            var archive = new BackupArchive(store, SimulatedBackup.KeyOf(key));
            Directory.CreateDirectory($"{Path}/{timeline.Id.Folder}");
            foreach (string name in store.List(timeline.Id.Folder))
            {
                Content? content = ContentOf(archive, timeline.Id, name);
                byte[] bytes = backup.Files.ReadFile($"{store.Location}/{timeline.Id.PathOf(name)}");
                File.WriteAllBytes($"{Path}/{timeline.Id.PathOf(name)}", bytes);
                if (random.NextDouble() < share)
                {
                    // Nothing would show that the very end of a backup was removed.
                    Spoil(timeline.Id, name, bytes, random, mayRemove: content?.Last != backup.Revision);
                }
                else if (key.Length > 0 && !keys.Contains(key))
                {
                    Lacks.Add("--key-file");
                }
                else if (content is not null)
                {
                    _usable.Add(content with { IsEncrypted = key.Length > 0 });
                }
            }
        }

        Lacks.AddRange(_hasKeyFile && backup.Keys[0].Length == 0 ? ["--key-file"] : []);
    }

    public string Path => _folder["backup"];

    public string[] KeyFlags { get; }

    /// <summary>The texts of which a failure must have one.</summary>
    public List<string> Lacks { get; } = [];

    /// <summary>Returns whether a full copy and every later entry of the log up to a revision are left.</summary>
    public bool CanRestore(long revision)
    {
        Content[] files = [.. _usable.Where(file => file.IsEncrypted == _hasKeyFile)];
        return files.Where(file => file.IsCopy && file.Last <= revision).Any(Leads);

        bool Leads(Content file) => file.Last >= revision || (files
            .Where(next => !next.IsCopy && next.After <= file.Position && file.Position < next.Position)
            .MaxBy(static next => next.Position) is { } furthest && Leads(furthest));
    }

    public bool HasState(long revision) => revision == 1
        || _usable.Any(file => file.IsCopy && file.First - 1 <= revision && revision <= file.Last)
        || (HasChanges(revision, revision) && HasState(revision - 1));

    public bool HasChanges(long first, long last) => first > last
        || (_usable.Any(file => file.First <= first && first <= file.Last) && HasChanges(first + 1, last));

    public void Dispose() => _folder.Dispose();

    private static Content? ContentOf(BackupArchive archive, TimelineId timeline, string name)
    {
        if (Segment.Parse(name) is { } segment)
        {
            long first = archive.ReadChanges(timeline.PathOf(name)).Where(static change => change.HasKeys)
                .Select(static change => change.Revision).FirstOrDefault(long.MaxValue);
            return new(IsCopy: false, segment.After, segment.Last, first, segment.Revision);
        }

        if (FullCopy.Parse(name) is not { } copy)
        {
            return null;
        }

        var disk = new MemoryDisk();
        new ChainReplay(archive, disk).Download(new(timeline, copy, []), "/db");
        using var database = BoltDatabase.Open(disk, "/db", new() { ReadOnly = true }, NullLog.Instance);
        using ReadTransaction read = database.BeginRead();
        long compacted = CompactionMeta.Read(new BoltReader(read), CompactionMeta.Scheduled);
        return new(IsCopy: true, 0, copy.Position, Math.Max(1, compacted) + 1, copy.Revision);
    }

    private void Spoil(TimelineId timeline, string name, byte[] bytes, Random random, bool mayRemove)
    {
        string path = $"{Path}/{timeline.PathOf(name)}";
        int kind = random.Next(mayRemove ? 4 : 3);
        Lacks.AddRange(kind == 3 ? [$"{timeline.Folder} lacks", "revision"] : [name]);
        File.Delete(path);
        bytes[random.Next(bytes.Length)] ^= kind == 0 ? (byte)1 : (byte)0;
        if (kind < 2)
        {
            File.WriteAllBytes(path, kind == 0 ? bytes : bytes[..random.Next(bytes.Length)]);
        }
        else if (kind == 2)
        {
            // Like a file in an archive class, this is listed and cannot be read.
            Directory.CreateDirectory(path);
        }
    }

    /// <summary>The positions that a file leads from and to, and the first and last revision of its changes.</summary>
    private sealed record Content(bool IsCopy, long After, long Position, long First, long Last)
    {
        public bool IsEncrypted { get; init; }
    }
}
