using Google.Protobuf;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.MvccTests;

/// <summary>A keys-only range comes from the key index, and has the same pairs as a range with values.</summary>
public sealed class KeysOnlyTests
{
    private const int Keys = 1_000;

    private static RangeRequest All => new() { Key = StoreFixture.Bytes("k1"), RangeEnd = StoreFixture.Bytes("k8") };

    [Fact]
    public void Unchanged_keys_need_no_stored_record()
    {
        using var fixture = new StoreFixture();
        using var empty = new StoreFixture();
        Change(fixture, new Random(1), 3 * Keys);
        ReadState withoutRecords = fixture.Store.WriteState with { Snapshot = empty.Store.WriteState.Snapshot };
        using var output = new PooledBuffer();

        Assert.True(RangeRequestView.TryParse(new RangeRequest(All) { KeysOnly = true }.ToByteArray(), out var view));
        var pairs = default(RangePairs);
        Assert.True(pairs.TryList(withoutRecords, view));
        pairs.Arrange(withoutRecords, new RangeOrder(view));
        pairs.WriteTo(withoutRecords, output);
        pairs.Dispose();

        RangeResponse response = RangeResponse.Parser.ParseFrom(output.Written);
        Assert.Equal(WithoutValues(fixture, All), response.Kvs);
        Assert.Contains(response.Kvs, static pair => pair.Lease != 0);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Writes_and_compactions_between_the_parts_change_nothing(int seed)
    {
        var random = new Random(seed);
        using var fixture = new StoreFixture(options: new MvccOptions());
        Change(fixture, random, 3 * Keys);
        var request = new RangeRequest(All) { Revision = fixture.Revision - random.Next(Keys) };
        KeyValue[] expected = WithoutValues(fixture, request);
        using var output = new PooledBuffer();

        using RangeRest rest = Start(fixture, new RangeRequest(request) { KeysOnly = true }, output);
        for (long end = output.Length + rest.Size; output.Length < end;)
        {
            Change(fixture, random, 20);
            fixture.Delete($"k{random.Next(10, 99)}", $"k{random.Next(10, 99)}").Dispose();
            fixture.Compact(fixture.Revision);
            fixture.Pass(200);
            int before = output.Length;
            rest.WriteNext(output, 500);
            Assert.InRange(output.Length, before + 1, end);
        }

        Assert.Equal(expected, RangeResponse.Parser.ParseFrom(output.Written).Kvs);
    }

    private static RangeRest Start(StoreFixture fixture, RangeRequest request, PooledBuffer output)
    {
        Assert.True(RangeRequestView.TryParse(request.ToByteArray(), out var view));
        using RangeRead read = fixture.Store.Range(view);
        Assert.False(read.WriteNext(output, 100));
        return read.DetachRest();
    }

    private static KeyValue[] WithoutValues(StoreFixture fixture, RangeRequest request) =>
        [.. fixture.Range(request).Response.Kvs.Select(static pair => new KeyValue(pair) { Value = ByteString.Empty })];

    private static void Change(StoreFixture fixture, Random random, int changes)
    {
        for (int i = 0; i < changes; i++)
        {
            string key = $"k{random.Next(Keys)}";
            (random.Next(4) == 0 ? fixture.Delete(key) : fixture.Put(key, "value", lease: random.Next(3))).Dispose();
        }
    }
}
