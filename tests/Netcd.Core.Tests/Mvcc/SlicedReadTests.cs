using Google.Protobuf;
using Netcd.Core.Mvcc;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.MvccTests;

/// <summary>Changes the store between the steps of a read.</summary>
public sealed class SlicedReadTests : IDisposable
{
    private const int Keys = 40_000;

    private readonly StoreFixture _store = new(options: new MvccOptions(), isRecorded: false);
    private readonly Random _random = new(1);

    public SlicedReadTests()
    {
        foreach (int[] chunk in Enumerable.Range(0, Keys).Chunk(100))
        {
            var puts = chunk.Select(i => new RequestOp { RequestPut = new() { Key = StoreFixture.Bytes(Key(i)) } });
            _store.Apply(e => e.Txn(new TxnRequest { Success = { puts } }.ToByteArray(), wantBody: false));
        }
    }

    private static RangeRequest All => new() { Key = ByteString.CopyFrom(0), RangeEnd = ByteString.CopyFrom(0) };

    private static Compare AllAreNew => new() { Key = All.Key, RangeEnd = All.RangeEnd, Version = 1 };

    public void Dispose() => _store.Dispose();

    [Fact]
    public void Transaction_sees_only_the_state_at_its_first_step()
    {
        foreach (bool succeeds in new[] { true, false })
        {
            var txn = new TxnRequest
            {
                Compare = { AllAreNew },
                Success = { Op(All), Op(new(All) { KeysOnly = true }), Op(new(All) { Limit = 3, Revision = 300 }) },
                Failure = { Op(new(All) { Limit = 20_000 }), Op(new() { Key = StoreFixture.Bytes(Key(7)) }) },
            };
            using KvResult expected = _store.Store.ReadTxn(Parse(txn));

            (EtcdError error, long revision, byte[] body) = Run(txn, _ => ChangeKeys());

            Assert.Equal((EtcdError.None, expected.Revision), (error, revision));
            Assert.True(expected.Body.SequenceEqual(body));
            Assert.Equal(succeeds, TxnResponse.Parser.ParseFrom(body).Succeeded);
        }
    }

    [Fact]
    public void Condition_covers_the_keys_after_and_before_a_long_run_of_deleted_keys()
    {
        var txn = new TxnRequest { Compare = { AllAreNew } };
        _store.Delete(Key(1), Key(Keys - 1));
        _store.Put(Key(Keys - 1), "changed");
        Assert.False(Succeeds());

        _store.Delete(Key(Keys - 1));
        Assert.True(Succeeds());

        _store.Delete(Key(0));
        Assert.False(Succeeds());

        bool Succeeds() => TxnResponse.Parser.ParseFrom(Run(txn, _ => { }).Body).Succeeded;
    }

    [Theory]
    [InlineData(1, 0, EtcdError.None)]
    [InlineData(0, 0, EtcdError.None)]
    [InlineData(0, 300, EtcdError.Compacted)]
    public void Transaction_starts_again_if_a_compaction_passes_it(int compares, long at, EtcdError expectedError)
    {
        var txn = new TxnRequest { Compare = { Enumerable.Repeat(AllAreNew, compares) } };
        txn.Success.Add(Enumerable.Repeat(Op(new(All) { Revision = at }), compares == 0 ? 2 : 0));

        (EtcdError error, long revision, byte[] body) = Run(txn, step =>
        {
            if (step == 4)
            {
                ChangeAndCompact();
            }
        });

        using KvResult expected = _store.Store.ReadTxn(Parse(txn));
        Assert.Equal((expectedError, expected.Revision), (error, revision));
        Assert.True(error != EtcdError.None || expected.Body.SequenceEqual(body));
    }

    [Fact]
    public void Range_keeps_its_revision_unless_a_compaction_passes_it()
    {
        foreach (bool compacts in new[] { false, true })
        {
            long first = _store.Revision;
            RangeRequestView.TryParse(All.ToByteArray(), out RangeRequestView request);
            using var scan = new RangeScan(_store.Store.AcquireView(), request);
            Action change = compacts ? ChangeAndCompact : ChangeKeys;
            while (scan.Continue())
            {
                change();
            }

            using RangeRead read = _store.Store.Range(request, scan);
            using var body = new PooledBuffer();
            read.WriteBody(body);

            Assert.NotEqual(first, _store.Revision);
            Assert.Equal(compacts ? _store.Revision : first, read.Revision);
            RangeResponse expected = _store.Range(new(All) { Revision = read.Revision }).Response;
            Assert.True(new RangeResponse(expected) { Header = null }.ToByteArray().SequenceEqual(body.Written));
        }
    }

    private static string Key(int number) => $"{number:D6}";

    private static RequestOp Op(RangeRequest range) => new() { RequestRange = range };

    private static TxnRequestView Parse(TxnRequest txn)
    {
        Assert.True(TxnRequestView.TryParse(txn.ToByteArray(), out TxnRequestView view));
        return view;
    }

    private (EtcdError Error, long Revision, byte[] Body) Run(TxnRequest txn, Action<int> afterStep)
    {
        using var read = new SlicedTxnRead(_store.Store, Parse(txn), inlineBytes: 1000);
        int step = 0;
        while (read.Continue())
        {
            afterStep(++step);
        }

        using KvResult result = read.TakeResult();
        while (result.Rest?.ContinuePreparing() == true)
        {
            afterStep(++step);
        }

        result.Rest?.Expand(result.DetachBody()!, isTxn: true);
        return (result.Error, result.Revision, result.Body.ToArray());
    }

    private void ChangeKeys()
    {
        int first = _random.Next(Keys);
        _store.Delete(Key(first), Key(first + 10));
        _store.Put(Key(_random.Next(Keys)), "changed");
        _store.Put(Key(_random.Next(Keys)) + "+", "added");
    }

    private void ChangeAndCompact()
    {
        _store.Put(Key(Keys - 1), "changed");
        _store.Compact(_store.Revision);
        _store.Pass(1000);
    }
}
