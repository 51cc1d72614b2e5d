using Google.Protobuf;
using Netcd.Core.State.Mvcc;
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
    internal void Transaction_starts_again_if_a_compaction_passes_it(int compares, long at, EtcdError expectedError)
    {
        var txn = new TxnRequest { Compare = { Enumerable.Repeat(AllAreNew, compares) } };
        txn.Success.Add(Enumerable.Repeat(Op(new(All) { Revision = at }), compares == 0 ? 2 : 0));

        (EtcdError error, long revision, byte[] body) = Run(txn, step =>
        {
            if (step == 1)
            {
                ChangeAndCompact();
            }
        });

        using KvResult expected = _store.Store.ReadTxn(Parse(txn));
        Assert.Equal((expectedError, expected.Revision), (error, revision));
        Assert.True(error != EtcdError.None || expected.Body.SequenceEqual(body));
    }

    [Fact]
    public void Cursor_keeps_its_revision_through_compactions_and_lets_the_index_be_pruned_afterward()
    {
        RangeRequest[] requests =
        [
            All, new(All) { KeysOnly = true, Limit = 5000 }, new(All) { Limit = 512 }, new(All) { Limit = 511 },
            new(All) { MinModRevision = 390 }, new(All) { MinCreateRevision = 380, MaxModRevision = 390, Limit = 700 },
            new(All) { MinModRevision = 300, MaxModRevision = 309, Limit = 10_000 }, new(All) { MaxModRevision = 1 },
        ];
        foreach (RangeRequest request in requests)
        {
            byte[] expected = new RangeResponse(_store.Range(request).Response) { Header = null }.ToByteArray();
            RangeRequestView.TryParse(request.ToByteArray(), out RangeRequestView view);
            using var body = new PooledBuffer();
            using (RangeScan scan = RangeScan.Start(_store.Store, view))
            {
                ChangeKeys();
                ChangeAndCompact();
                while (scan.Continue())
                {
                }

                using RangeRead read = new(_store.Store, view, scan: scan);
                using RangeRest rest = read.Defer(RangeOrder.IsKeyOrder(view) ? default : new RangeOrder(view));
                rest.Prepare([], isTxn: false);
                rest.WriteNext(body, 1000);
                ChangeKeys();
                ChangeAndCompact();
                while (body.Length < rest.Size)
                {
                    rest.WriteNext(body, 1000);
                }

                Assert.Equal(expected.Length, rest.Size);
            }

            Assert.True(expected.SequenceEqual(body.Written), $"wrong response to {request}");
            _store.Pass(1000);
            Assert.Equal(0, _store.Store.Index.HistoryCount);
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
