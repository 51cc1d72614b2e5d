using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Storage.Disk.Local;
using Netcd.Telemetry.Logging;
using Netcd.TestSupport;

namespace Netcd.Storage.Tests.Bolt;

/// <summary>Uses damage to show which pages of a leaf with large values a lookup reads.</summary>
public sealed class LargeLeafTests
{
    [LinuxFact]
    public void A_single_lookup_verifies_its_own_value_but_not_those_of_its_neighbors()
    {
        using var folder = new TempFolder();
        var disk = new LocalDisk();
        var options = new BoltOptions { Checksums = true, NoSync = true };
        using var database = BoltDatabase.Open(disk, folder["db"], options, NullLog.Instance);
        using (WriteTransaction write = database.BeginWrite())
        {
            for (byte key = 1; key <= 8; key++)
            {
                write.GetOrCreateBucket("b"u8).Put([key], Enumerable.Repeat(key, 50_000).ToArray());
            }

            write.Commit();
        }

        using ReadTransaction read = database.BeginRead();
        Assert.True(read.TryGetBucket("b"u8, out ReadBucket bucket));
        LeafPosition position = default;
        Assert.True(bucket.TryLocate([1], ref position, out StoredValue first));
        using (IDiskFile file = disk.Open(folder["db"], OpenMode.ReadWrite))
        {
            file.Write([0], first.Offset + 25_000);
        }

        database.ForgetVerifiedPages();

        Assert.Equal(Enumerable.Repeat((byte)2, 50_000), Get(2, isAlone: true));
        Assert.Throws<InvalidDatabaseException>(() => Get(1, isAlone: true));
        Assert.Throws<InvalidDatabaseException>(() => Get(2, isAlone: false));

        byte[] Get(byte key, bool isAlone)
        {
            var lookup = new LeafPosition { IsForOneKey = isAlone };
            return bucket.TryGet([key], ref lookup, out ReadOnlySpan<byte> value) ? value.ToArray() : [];
        }
    }
}
