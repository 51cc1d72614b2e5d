using Netcd.Backup.Recording;
using Netcd.Backup.Stores;
using Netcd.Core.Host;
using Netcd.Core.State.Backend;
using Netcd.Storage.Disk;
using Netcd.Storage.Disk.Memory;

namespace Netcd.Backup.Tests;

public sealed class MemberBackupSourceTests
{
    [Fact]
    public async Task Timeline_does_not_begin_while_a_snapshot_is_installed()
    {
        var recorded = new RecordedMember(new FolderStore(new MemoryDisk(), "/backups"));
        EtcdMember member = recorded.Machine.Member!;
        recorded.Put("value");
        Task<BackendImage> opening = member.Backend.OpenImageAsync();
        recorded.Until(() => opening.IsCompleted);
        using (BackendImage image = await opening)
        using (IDiskFile file = recorded.Machine.Process!.Disk.Open("/received", OpenMode.CreateNew))
        {
            byte[] bytes = new byte[image.Size];
            image.ReadAt(0, bytes);
            file.Write(bytes, 0);
            member.Backend.ReplaceWith(file.Path);
        }

        // The database has its new position now, but the store still has the revision of the old one.
        var source = new MemberBackupSource(member);
        var changes = new ChangeBuffer(TimeProvider.System, maxBytes: 1 << 20);
        await Assert.ThrowsAsync<IOException>(() => source.FollowAsync(changes, default));

        member.Store.Reload();
        await source.FollowAsync(changes, default);
        Assert.Equal(member.Store.CurrentRevision, changes.StartRevision);
    }
}
