using System.Buffers;
using Google.Protobuf;
using Netcd.Core.State.Mvcc;
using Netcd.Core.State.Mvcc.Index;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.MvccTests;

public sealed class DeferredResponseTests
{
    private const int Keys = 1200;

    [Theory]
    [InlineData(1, 0)]
    [InlineData(2, 100)]
    [InlineData(3, 3000)]
    public void Deferred_response_equals_the_copied_one_while_the_store_changes(int seed, int inlineBytes)
    {
        var random = new Random(seed);
        using StoreFixture copying = Filled(), deferring = Filled();
        var executor = new KvExecutor(deferring.Store, deferring.Leases) { InlineBytes = inlineBytes };
        int deferred = 0;
        for (int i = 0; i < 60; i++)
        {
            byte[] txn = RandomTxn(random, depth: 0).ToByteArray();
            using KvResult expected = copying.Apply(e => e.Txn(txn, wantBody: true));
            using KvResult result = deferring.Apply(_ => executor.Txn(txn, wantBody: true));
            var output = new ArrayBufferWriter<byte>();
            output.Write(result.Rest is null ? result.Body : default);
            result.Rest?.Prepare(result.Body, isTxn: true);
            while (output.WrittenCount < result.Rest?.Size)
            {
                (string key, bool compacts) = (Key(random.Next(Keys)), random.Next(8) == 0);
                foreach (StoreFixture store in new[] { copying, deferring })
                {
                    (compacts ? store.Compact(store.Revision) : store.Put(key, "changed")).Dispose();
                    store.Pass(200);
                }

                result.Rest.Release();
                int before = output.WrittenCount;
                result.Rest.WriteNext(output, random.Next(1, 20_000));
                Assert.True(output.WrittenCount > before);
            }

            deferred += result.Rest is null ? 0 : 1;
            Assert.Equal(Convert.ToHexString(expected.Body), Convert.ToHexString(output.WrittenSpan));
        }

        Assert.InRange(deferred, 10, 60);
    }

    [Fact]
    public void Transaction_is_applied_although_its_response_has_too_many_keys()
    {
        using StoreFixture store = Filled();
        store.World.AvailableMemory = 1 << 20;
        var executor = new KvExecutor(store.Store, store.Leases) { InlineBytes = 100 };
        var txn = new TxnRequest { Success = { Enumerable.Repeat(new RequestOp { RequestRange = All() }, 20) } };
        txn.Success.Add(new RequestOp { RequestPut = new() { Key = Bytes(0), Value = StoreFixture.Bytes("new") } });

        using KvResult result = store.Apply(_ => executor.Txn(txn.ToByteArray(), wantBody: true));

        Assert.Equal("new", store.Get(Key(0)));
        Assert.Throws<InsufficientMemoryException>(() => result.Rest!.Prepare([], isTxn: true));
    }

    [Fact]
    public void Sort_with_a_limit_returns_the_start_of_the_whole_order()
    {
        using StoreFixture store = Filled();
        var sorted = store.Range(All()).Response.Kvs
            .OrderByDescending(kv => kv.Value.ToStringUtf8(), StringComparer.Ordinal);
        foreach (int limit in new[] { 1, 2, 7, 600, Keys })
        {
            var request = new RangeRequest(All())
            {
                Limit = limit,
                SortTarget = RangeRequest.Types.SortTarget.Value,
                SortOrder = RangeRequest.Types.SortOrder.Descend,
            };

            Assert.Equal(sorted.Take(limit), store.Range(request).Response.Kvs);
        }
    }

    [Fact]
    public void Cost_follows_the_keys_that_are_read_and_not_the_limit()
    {
        using StoreFixture store = Filled();

        Assert.False(IsHeavy(new RangeRequest { Key = Bytes(100), RangeEnd = Bytes(200) }));
        Assert.False(IsHeavy(new RangeRequest(All()) { Limit = 1 }));
        var last = new RangeRequest(All()) { Limit = 1, SortOrder = RangeRequest.Types.SortOrder.Descend };
        Assert.False(IsHeavy(last));
        Assert.True(IsHeavy(new RangeRequest(last) { SortTarget = RangeRequest.Types.SortTarget.Value }));
        Assert.InRange(store.Store.Index.Estimate(new KeyRange([0], [0])), Keys / 2, Keys * 2);

        bool IsHeavy(RangeRequest request) => RangeRequestView.TryParse(request.ToByteArray(), out var view)
            && RequestCost.Of(store.Store.Index, view).IsHeavy;
    }

    private static string Key(int number) => $"k{number:d4}";

    private static ByteString Bytes(int number) => StoreFixture.Bytes(Key(number));

    private static RangeRequest All() => new() { Key = Bytes(0), RangeEnd = Bytes(Keys) };

    private static StoreFixture Filled()
    {
        var store = new StoreFixture();
        for (int i = 0; i < Keys; i++)
        {
            store.Put(Key(i), $"value {i * 7919 % 500}").Dispose();
        }

        return store;
    }

    private static TxnRequest RandomTxn(Random random, int depth)
    {
        var txn = new TxnRequest();
        for (int i = random.Next(5); i > 0; i--)
        {
            int key = random.Next(Keys);
            txn.Success.Add(random.Next(depth < 2 ? 5 : 4) switch
            {
                0 => new RequestOp { RequestPut = new() { Key = Bytes(key), Value = Bytes(i), PrevKv = true } },
                1 => new()
                {
                    RequestDeleteRange = new() { Key = Bytes(key), RangeEnd = Bytes(key + 9), PrevKv = true },
                },
                4 => new() { RequestTxn = RandomTxn(random, depth + 1) },
                _ => new() { RequestRange = RandomRange(random, key) },
            });
        }

        return txn;
    }

    private static RangeRequest RandomRange(Random random, int key) => new(All())
    {
        Key = Bytes(key),
        Limit = random.Next(3) == 0 ? random.Next(Keys) : 0,
        KeysOnly = random.Next(3) == 0,
        MinModRevision = random.Next(5) == 0 ? random.Next(3 * Keys) : 0,
        SortOrder = (RangeRequest.Types.SortOrder)random.Next(3),
        SortTarget = (RangeRequest.Types.SortTarget)(random.Next(2) * random.Next(5)),
    };
}
