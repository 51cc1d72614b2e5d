using System.Collections.Immutable;
using Google.Protobuf;
using Netcd.Core.State.Mvcc;
using Netcd.Core.State.Mvcc.Index;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Rpc;
using static Netcd.Core.MvccTests.StoreFixture;
using static Netcd.Protocol.Rpc.RangeRequest.Types;

namespace Netcd.Core.MvccTests;

/// <summary>Reads that skip parts of the index must return the same as a plain scan.</summary>
public sealed class SkippingReadTests : IDisposable
{
    // This many keys need three levels in the index.
    private const int Keys = 20_000;

    private readonly StoreFixture _store = new(options: new MvccOptions(), isRecorded: false);
    private readonly List<(long Revision, ImmutableArray<long> Created)> _states = [];
    private readonly long[] _created = new long[Keys];

    public void Dispose() => _store.Dispose();

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Limited_reads_match_a_plain_scan_at_current_and_old_revisions(int seed)
    {
        var random = new Random(seed);
        Put(0, Keys);
        for (int round = 1; round <= 24; round++)
        {
            int from = random.Next(Keys);
            int to = Math.Min(Keys, from + 1 + random.Next(random.Next(2) == 0 ? 50 : Keys / 2));
            (random.Next(5) < 2 ? (Action<int, int>)Put : Delete)(from, to);
            if (round % 8 == 0)
            {
                _states.RemoveRange(0, _states.Count / 2);
                _store.Compact(_states[0].Revision);
                _store.Pass(2000);
            }

            if (round == 12)
            {
                _store.Restart();
            }

            for (int read = 0; read < 20; read++)
            {
                CheckRandomRead(random);
            }
        }
    }

    [Fact]
    public void A_read_visits_only_a_few_leaves_however_many_keys_it_skips()
    {
        Put(0, Keys);
        Assert.Equal(Keys, CountWithinFiveLeaves(limit: 2, offset: Keys - 2));

        Delete(0, Keys - 3);
        Assert.Equal(3, CountWithinFiveLeaves(limit: long.MaxValue, offset: 0));
        var all = new RangeRequest { Key = Bytes(Key(0)), RangeEnd = Bytes(Key(Keys)) };
        Assert.True(RangeRequestView.TryParse(all.ToByteArray(), out RangeRequestView view));
        Assert.False(RequestCost.Of(_store.Store.Index, view).IsHeavy);
    }

    private static string Key(int number) => $"k{number:d5}";

    private long CountWithinFiveLeaves(long limit, long offset)
    {
        var found = new RevisionList(4);
        long count = _store.Store.Index.CollectPart(
            new KeyRange("k"u8, "l"u8), _store.Revision, limit, ref found, leaves: 5, out byte[]? rest, offset: offset);
        found.Dispose();
        Assert.Null(rest);
        return count;
    }

    private void CheckRandomRead(Random random)
    {
        (long revision, var created) = random.Next(2) == 0 ? _states[^1] : _states[random.Next(_states.Count)];
        int from = random.Next(3) == 0 ? 0 : random.Next(Keys);
        int to = random.Next(3) == 0 ? Keys : random.Next(from, Keys);
        var request = new RangeRequest
        {
            Key = Bytes(Key(from)),
            RangeEnd = Bytes(to == Keys ? "\0" : Key(to)),
            Revision = revision,
            Limit = random.Next(2) == 0 ? 1 : random.Next(1, 300),
            SortOrder = random.Next(2) == 0 ? SortOrder.Ascend : SortOrder.Descend,
            SortTarget = random.Next(5) == 0 ? SortTarget.Create : SortTarget.Key,
            KeysOnly = random.Next(2) == 0,
        };
        int sign = request.SortOrder == SortOrder.Ascend ? 1 : -1;
        int[] existing = [.. Enumerable.Range(from, to - from).Where(key => created[key] > 0)];
        IEnumerable<string> expected = existing
            .OrderBy(key => sign * (request.SortTarget == SortTarget.Key ? key : created[key]))
            .Take((int)request.Limit).Select(Key);

        RangeResponse response = _store.Range(request).Response;

        Assert.Equal(expected, response.Kvs.Select(static pair => pair.Key.ToStringUtf8()));
        Assert.Equal((existing.Length, existing.Length > request.Limit), (response.Count, response.More));
        response.Header = null;
        Assert.Equal(response, ReadInSteps(request));
    }

    private RangeResponse ReadInSteps(RangeRequest request)
    {
        Assert.True(RangeRequestView.TryParse(request.ToByteArray(), out RangeRequestView view));
        using var scan = RangeScan.Start(_store.Store, view);
        while (scan.Continue())
        {
        }

        using var buffer = new PooledBuffer();
        RangePairs pairs = default;
        Assert.True(pairs.TryList(scan.View.State, view, scan: scan));
        pairs.Arrange(scan.View.State, new RangeOrder(view));
        pairs.WriteTo(scan.View.State, buffer);
        pairs.Dispose();
        return RangeResponse.Parser.ParseFrom(buffer.Written);
    }

    private void Put(int from, int to)
    {
        foreach (int[] chunk in Enumerable.Range(from, to - from).Chunk(100))
        {
            var puts = chunk.Select(key => new RequestOp { RequestPut = new() { Key = Bytes(Key(key)) } });
            _store.Apply(e => e.Txn(new TxnRequest { Success = { puts } }.ToByteArray(), wantBody: false));
            Array.ForEach(chunk, key => _created[key] = _created[key] > 0 ? _created[key] : _store.Revision);
        }

        _states.Add((_store.Revision, [.. _created]));
    }

    private void Delete(int from, int to)
    {
        _store.Delete(Key(from), Key(to));
        _created.AsSpan(from..to).Clear();
        _states.Add((_store.Revision, [.. _created]));
    }
}
