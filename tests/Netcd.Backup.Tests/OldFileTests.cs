using System.Text;
using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Recording;
using Netcd.Backup.Stores;
using Netcd.Storage.Disk.Memory;

namespace Netcd.Backup.Tests;

/// <summary>Whatever has happened to the earlier files of a location, a member goes on recording and proving.</summary>
public sealed class OldFileTests
{
    private static readonly BackupSchedule Schedule =
        new() { Interval = TimeSpan.FromMilliseconds(200), ProofInterval = TimeSpan.FromSeconds(5) };

    private readonly MemoryDisk _disk = new();
    private readonly RestrictedStore _store;
    private readonly RecordedMember _member;

    public OldFileTests()
    {
        _store = new(new FolderStore(_disk, "/b"));
        _member = new RecordedMember(_store);
    }

    private int Proofs => _member.Log.ToString().Split("proved the backup").Length - 1;

    [Theory]
    [InlineData("", "b")]
    [InlineData("a", "b")]
    public void A_restart_with_another_key_begins_a_timeline_that_both_keys_prove(string before, string after)
    {
        Record(before);
        _member.StopRecording();
        _member.Put("between the timelines");
        Record(after);

        var catalog = BackupCatalog.Read(_store);
        var both = new BackupArchive(_store, KeyOf(after)) { OtherKeys = [KeyOf(before)] };
        Assert.Equal(2, new Comparison(catalog, both).Of(catalog.Timelines[1].Id).Of(catalog.Timelines[0].Id).Through);
        Assert.True(catalog.Timelines[1].NeedsOtherKey(new(_store, KeyOf(before))));
        Assert.Equal(before.Length > 0, _member.Metrics.Contains("netcd_backup_needs_other_key{"));
    }

    [Theory]
    [InlineData("", nameof(FailureCause.Archived))]
    [InlineData("a", nameof(FailureCause.Archived))]
    [InlineData("a", nameof(FailureCause.Denied))]
    public void An_old_timeline_that_cannot_be_read_stops_nothing(string key, string cause)
    {
        Record(key);
        _member.StopRecording();
        _store.Unreadable = (_member.Chains[0].Timeline.Folder, Enum.Parse<FailureCause>(cause));
        Record(key);

        Assert.False(_member.Log.Has("is failing"), _member.Log.ToString());
    }

    [Fact]
    public void A_damaged_header_is_not_taken_for_encryption()
    {
        Record("");
        _member.StopRecording();
        _disk.Corrupt("/b/" + _member.Chains[0].Timeline.PathOf(_member.Chains[0].Copy.Name), 20);
        Record("");

        Assert.Equal(2, _member.Chains.Length);
    }

    [Fact]
    public void A_store_that_refuses_deletions_gets_proofs_and_fails_only_when_files_expire()
    {
        _store.RefusesDeletions = true;
        TimeSpan keep = TimeSpan.FromSeconds(30);
        _member.Record(Schedule with { FullInterval = keep / 6, Keep = keep }, readKey: () => BackupKey.None);
        _member.Until(() => Proofs == 3);
        Assert.False(_member.Log.Has("is failing"), _member.Log.ToString());

        _member.Until(() => _member.Metrics.Contains("netcd_backup_failure{cause=\"deletion\"} 1"));
        _member.Put("later");
        _member.Until(() => _member.Status.Revision == 2);
    }

    private void Record(string key)
    {
        int proofs = Proofs;
        _member.Record(Schedule, readKey: () => KeyOf(key));
        _member.Save(key);
        _member.Until(() => Proofs > proofs);
    }

    private BackupKey KeyOf(string letter)
    {
        _disk.WriteFile("/key", Encoding.ASCII.GetBytes(letter.PadRight(32, '0')));
        return BackupKey.Read(_disk, letter.Length == 0 ? "" : "/key");
    }

    private sealed class RestrictedStore(FolderStore inner) : IBackupStore
    {
        public (string Folder, FailureCause Cause) Unreadable { get; set; }

        public bool RefusesDeletions { get; set; }

        public string Location => inner.Location;

        public IReadOnlyList<string> List(string folder) => inner.List(folder);

        public void Write(string name, IEnumerable<ReadOnlyMemory<byte>> pieces) => inner.Write(name, pieces);

        public int Read(string name, long offset, Span<byte> buffer) => Path.GetDirectoryName(name) == Unreadable.Folder
            ? throw new IOException("refused").Because(Unreadable.Cause)
            : inner.Read(name, offset, buffer);

        public void Delete(string name) =>
            inner.Delete(RefusesDeletions ? throw new IOException("refused").Because(FailureCause.Denied) : name);

        public void DeleteIfEmpty(string folder) => inner.DeleteIfEmpty(folder);
    }
}
