using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Recording;
using Netcd.Backup.Restoring;
using Netcd.Backup.Stores;
using Netcd.Core.Host.Offline;
using Netcd.Storage.Disk.Memory;

namespace Netcd.Backup.Tests;

/// <summary>A lost file is never replaced by one that only looks like its continuation.</summary>
public sealed class FileChoiceTests
{
    private static readonly BackupSchedule Schedule = new() { Interval = TimeSpan.FromMilliseconds(200) };

    private readonly BackupArchive _archive = new(new FolderStore(new MemoryDisk(), "/b"), BackupKey.None);
    private readonly RecordedMember _member;

    public FileChoiceTests()
    {
        _member = new RecordedMember(_archive.Store);
        _member.Record(Schedule);
    }

    [Fact]
    public void A_later_entry_with_the_same_revision_does_not_hide_a_lost_change()
    {
        _member.Save("lost");
        Chain chain = _member.Chains[0];
        _member.Compact();
        _member.Save("later");
        _archive.Store.Delete(chain.Timeline.PathOf(chain.Segments[^1].Name));

        var files = new FileChoice(BackupCatalog.Read(_archive.Store), _archive, chain.Timeline);

        Assert.Empty(files.ChangesAfter(new(followsLog: false), static () => false, static _ => false));
        Assert.Equal($"{chain.Timeline.Folder} lacks the file with the changes after revision 1", files.Lack);
    }

    [Fact]
    public void Another_server_with_the_same_IDs_does_not_fill_in_for_the_file_that_would_show_the_difference()
    {
        var twin = new RecordedMember(_archive.Store);
        twin.Record(Schedule);
        foreach (int round in (int[])[1, 2])
        {
            _member.Save($"own {round}");
            twin.Save($"other {round}");
        }

        Chain own = _member.Chains[0];
        _archive.Store.Write(own.Timeline.PathOf(own.Segments[^1].Name), ["damaged"u8.ToArray()]);
        var catalog = BackupCatalog.Read(_archive.Store);
        var moment = new BackupMoment(catalog, catalog, _archive, new(Revision: 3), _ => own);

        string refusal =
            Assert.Throws<OfflineException>(() => moment.WriteTo("/db", new(_archive, new MemoryDisk()))).Message;
        Assert.Contains(own.Segments[^1].Name, refusal);
    }
}
