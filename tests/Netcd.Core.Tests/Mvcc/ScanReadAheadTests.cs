using Netcd.Storage;

namespace Netcd.Core.MvccTests;

/// <summary>Startup on a database that is large enough to be read ahead.</summary>
public sealed class ScanReadAheadTests
{
    private const int Keys = 40;

    [Fact]
    public void Every_record_is_restored_and_the_file_is_released()
    {
        using StoreFixture fixture = Large();

        fixture.Restart();
        fixture.Restart();

        Assert.Equal(Keys, fixture.Store.LiveKeys);
    }

    [Fact]
    public void Damage_that_is_reached_ahead_of_the_scan_still_fails_the_startup()
    {
        StoreFixture fixture = Large();
        fixture.Backend.Stop();
        int last = fixture.Disk.ReadFile(StoreFixture.Path).AsSpan().IndexOf("value 30"u8);
        fixture.Disk.Corrupt(StoreFixture.Path, last);

        Assert.NotNull(Assert.Throws<InvalidDatabaseException>(() => new StoreFixture(fixture.Disk)).DamagedPage);
    }

    private static StoreFixture Large()
    {
        var fixture = new StoreFixture();
        for (int i = 0; i < Keys; i++)
        {
            fixture.Put($"key {i}", $"value {i}".PadRight(1 << 20)).Dispose();
        }

        fixture.Commit();
        return fixture;
    }
}
