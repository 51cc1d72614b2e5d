using Google.Protobuf;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.MvccTests;

/// <summary>Numbers of requests that no sum may overflow with.</summary>
public sealed class ExtremeNumberTests : IDisposable
{
    private readonly StoreFixture _store = new();

    public ExtremeNumberTests()
    {
        _store.Put("a", "1");
        _store.Put("b", "2");
    }

    [Theory]
    [InlineData(long.MaxValue)]
    [InlineData(long.MaxValue - 1)]
    [InlineData(long.MinValue)]
    public void The_largest_limit_is_none(long limit)
    {
        var all = new RangeRequest { Key = StoreFixture.Bytes("a"), RangeEnd = StoreFixture.Bytes("z"), Limit = limit };
        Assert.Equal(2, _store.Range(all).Response.Kvs.Count);

        var nested = new TxnRequest { Success = { new RequestOp { RequestRange = all }, new RequestOp { RequestPut = new PutRequest { Key = StoreFixture.Bytes("c") } } } };
        using KvResult result = _store.Apply(e => e.Txn(nested.ToByteArray(), wantBody: true));
        Assert.Equal(2, TxnResponse.Parser.ParseFrom(result.Body).Responses[0].ResponseRange.Kvs.Count);
    }

    [Fact]
    public void Up_to_a_negative_revision_there_is_no_history()
    {
        HashKvResult nothing = _store.Store.HashKv(-1);
        Assert.Equal((EtcdError.None, 3), (nothing.Error, nothing.CurrentRevision));
        Assert.Equal(nothing.Hash, _store.Store.HashKv(long.MinValue).Hash);
        Assert.NotEqual(nothing.Hash, _store.Store.HashKv(0).Hash);

        _store.Compact(3);
        _store.Pass(100);
        Assert.Equal(nothing.Hash, _store.Store.HashKv(-1).Hash);
    }

    [Fact]
    public void A_compaction_to_the_end_of_numbers_is_refused()
    {
        Assert.Equal(EtcdError.FutureRevision, _store.Compact(long.MaxValue).Error);
        Assert.Equal(EtcdError.Compacted, _store.Compact(long.MinValue).Error);
        Assert.Equal(EtcdError.FutureRevision, _store.Range(new RangeRequest { Key = StoreFixture.Bytes("a"), Revision = long.MaxValue }).Error);
    }

    public void Dispose() => _store.Dispose();
}
