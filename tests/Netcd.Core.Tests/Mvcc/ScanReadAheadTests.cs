using Netcd.Core.State.Mvcc;
using Netcd.Storage;
using Netcd.Telemetry.Metrics;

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
    public void A_transaction_that_spans_several_batches_is_restored_once()
    {
        using var fixture = new StoreFixture();
        for (int i = 0; i < 20_000; i++)
        {
            fixture.Put($"key {i:d5}", "").Dispose();
        }

        fixture.Delete("key 00100", "key 19000").Dispose();
        fixture.Put("key 00200", "again").Dispose();
        fixture.Commit();
        (long, long) before = (fixture.Store.AppliedRevision, fixture.Store.AppliedFingerprint);

        fixture.Restart();

        Assert.Equal(1101, fixture.Store.LiveKeys);
        Assert.Equal(before, (fixture.Store.AppliedRevision, fixture.Store.AppliedFingerprint));
    }

    [Fact]
    public void Damage_that_is_reached_ahead_of_the_scan_still_fails_the_startup()
    {
        using StoreFixture fixture = Large();
        int value = fixture.Disk.ReadFile(StoreFixture.Path).AsSpan().IndexOf("value 30"u8);
        fixture.Disk.Corrupt(StoreFixture.Path, value);
        fixture.Backend.ForgetVerifiedPages();

        var damage = Assert.Throws<InvalidDatabaseException>(() => MvccStore.Open(
            fixture.World, fixture.Backend, new MvccOptions(), fixture.Leases, new MetricRegistry(), fixture.Log));

        Assert.NotNull(damage.DamagedPage);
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
