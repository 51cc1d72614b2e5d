using Google.Protobuf;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.MvccTests;

public sealed class FingerprintTests
{
    [Fact]
    public void The_hash_of_a_record_is_the_low_40_bits_of_XXH3()
    {
        // The reference implementation's value for "a" is 0xE6C632B61E964E1F.
        Assert.Equal(0xB61E964E1F, Fingerprint.OfRecord("a"u8));
        Assert.Equal(0, Fingerprint.OfRecord([]));
    }

    [Theory]
    [InlineData(1, 3)]
    [InlineData(2, 60)]
    [InlineData(3, 600)]
    public void Running_earlier_and_rescanned_fingerprints_equal_the_sum_over_a_range(int seed, int keys)
    {
        var random = new Random(seed);
        var options = new MvccOptions
        {
            CheckpointPath = "/data/member/key-index",
            CheckpointChanges = 40,
            CheckpointPause = TimeSpan.FromMilliseconds(100),
            CompactionBatchLimit = 7,
        };
        using var fixture = new StoreFixture(options: options, batchLimit: 50, sliceBytes: 200);
        var requests = new RandomRequests(random, keys);
        var scan = new FingerprintScan(fixture.Store);
        int completeScans = 0;
        for (int i = 0; i < 1500; i++)
        {
            MvccStore before = fixture.Store;
            Step(fixture, requests, random);
            Assert.Equal(SumAt(fixture, fixture.Revision), fixture.Store.AppliedFingerprint);

            long revision = random.NextInt64(Math.Max(1, fixture.Store.CompactedRevision - 2), fixture.Revision + 2);
            Assert.Equal(SumAt(fixture, revision), fixture.Store.FingerprintAt(revision));

            scan = before == fixture.Store && scan.Result is null ? scan : new FingerprintScan(fixture.Store);
            scan.Step(bytes: 200);
            if (scan.Result is var (_, running, recomputed))
            {
                Assert.Equal(running, recomputed);
                completeScans++;
            }
        }

        Assert.True(completeScans > 5, $"{completeScans} scans");
        Assert.True(fixture.Log.Has("loaded key index"));
    }

    [Fact]
    public void Stores_with_the_same_revision_and_keys_differ_if_two_values_are_swapped()
    {
        using StoreFixture first = new(), second = new();
        Array.ForEach([first.Put("a", "1"), first.Put("b", "2"), second.Put("a", "2"), second.Put("b", "1")], Dispose);

        Assert.NotEqual(first.Store.AppliedFingerprint, second.Store.AppliedFingerprint);
    }

    private static void Dispose(KvResult result) => result.Dispose();

    private static long? SumAt(StoreFixture fixture, long revision)
    {
        ByteString zero = ByteString.CopyFrom(0);
        var (error, response) = fixture.Range(new RangeRequest { Key = zero, RangeEnd = zero, Revision = revision });
        return error == default ? response.Kvs.Sum(static pair => Fingerprint.OfRecord(pair.ToByteArray())) : null;
    }

    private static void Step(StoreFixture fixture, RandomRequests requests, Random random)
    {
        switch (random.Next(100))
        {
            case < 45:
                Dispose(fixture.Apply(e => e.Put(requests.Put().ToByteArray(), wantBody: false)));
                break;
            case < 53:
                Dispose(fixture.Apply(e => e.DeleteRange(requests.Delete().ToByteArray(), wantBody: false)));
                break;
            case < 80:
                Dispose(fixture.Apply(e => e.Txn(requests.Txn(fixture.Revision).ToByteArray(), wantBody: false)));
                break;
            case < 83:
                Dispose(fixture.Compact(fixture.Revision - random.Next(20)));
                break;
            case < 98:
                fixture.Pass(random.Next(200));
                break;
            case < 99:
                fixture.Restart();
                break;
            default:
                fixture.Kill(random.Next());
                break;
        }
    }
}
