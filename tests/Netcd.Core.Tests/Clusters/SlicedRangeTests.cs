using Google.Protobuf;
using Netcd.Core.Host;
using Netcd.Core.Replication.Requests;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using static Netcd.Protocol.Rpc.RangeRequest.Types;

namespace Netcd.Core.Tests.Clusters;

/// <summary>Reads enough keys from a simulated member that sorting them takes several slices.</summary>
public sealed class SlicedRangeTests
{
    private const int Keys = 20_000;

    private readonly TestCluster _cluster = new TestCluster(1, 1).Start();
    private readonly List<string> _finished = [];

    public SlicedRangeTests()
    {
        foreach (int[] chunk in Enumerable.Range(0, Keys).Chunk(100))
        {
            var txn = new TxnRequest { Success = { chunk.Select(i => PutOf(i * 7919 % Keys, i % 777)) } };
            _cluster.Do(() => Member.Kv.TxnAsync(default, new(txn.ToByteArray())).InStep());
        }
    }

    private static RangeRequest All => new() { Key = ByteString.CopyFrom(0), RangeEnd = ByteString.CopyFrom(0) };

    private static RangeRequest ByValue => new(All) { SortTarget = SortTarget.Value, SortOrder = SortOrder.Ascend };

    private EtcdMember Member => _cluster.Leader!.Member!;

    [Fact]
    public void Results_agree_with_a_stable_sort_for_limits_around_the_size_of_a_step()
    {
        var pairs = _cluster.Do(() => ReadAsync(All, "a"))!.Kvs;
        Assert.Equal(Keys, pairs.Count);
        (int, int)[] cases = [(1, 0), (255, 50), (256, 0), (257, 199), (Keys - 1, 0), (Keys, 100), (1, 999)];
        foreach ((int limit, int minRevision) in cases)
        {
            var request = new RangeRequest(ByValue) { Limit = limit, MinModRevision = minRevision };
            var expected = pairs.Where(kv => kv.ModRevision >= minRevision)
                .OrderBy(kv => kv.Value.ToStringUtf8(), StringComparer.Ordinal).ToList();

            RangeResponse response = _cluster.Do(() => ReadAsync(request, "a"))!;

            Assert.True(expected.Take(limit).SequenceEqual(response.Kvs), $"wrong pairs with limit {limit}");
            Assert.Equal((Keys, expected.Count > limit), (response.Count, response.More));
        }

        Assert.Equal(0, Member.Scheduler.Responses.Used);
    }

    [Theory]
    [InlineData(SortOrder.None, 0, 0)]
    [InlineData(SortOrder.Descend, 0, Keys)]
    [InlineData(SortOrder.Descend, 10_000, 10_000)]
    public void Unsent_response_is_charged_only_for_the_list_that_it_holds(SortOrder order, int limit, int held)
    {
        var request = new RangeRequest(All) { SortOrder = order, Limit = limit };
        var origin = new RequestOrigin(new Caller(int.MaxValue), "a");

        ApplyResult result =
            _cluster.Do(() => Member.Kv.RangeAsync(default, new(request.ToByteArray()), null, origin).InStep());

        Assert.InRange(Assert.IsType<RangeRest>(result.Response).Size, 30_000, long.MaxValue);
        Assert.InRange(Member.Scheduler.Responses.Used, 2 * held, 4 * held);
        result.Discard();
        Assert.Equal(0, Member.Scheduler.Responses.Used);
    }

    [Fact]
    public void Sort_yields_to_another_client_but_not_to_its_own_flow()
    {
        var page = new RangeRequest(All) { Limit = 1000, Serializable = true };
        Task<RangeResponse?[]>? pages = null;

        // The pages arrive once the sort has begun. Otherwise, the schedule would decide which request comes first.
        var caller = new Caller(int.MaxValue)
        {
            OnTurn = () => pages ??= Task.WhenAll(ReadAsync(page, "b"), ReadAsync(page, "a")),
        };
        _cluster.Do(() => ReadAsync(ByValue, "a", caller));
        _cluster.Do(() => pages!);

        Assert.Equal(["b 1000 None", "a 0 None", "a 1000 None"], _finished);
    }

    [Fact]
    public void Sort_stops_and_releases_its_memory_when_its_caller_leaves()
    {
        _cluster.Do(() => ReadAsync(ByValue, "a", new Caller(turns: 1)));

        Assert.Equal(["a 0 RequestCanceled"], _finished);
        Assert.Equal(0, Member.Scheduler.Responses.Used);
    }

    [Theory]
    [InlineData(128, 0)]
    [InlineData(0, 128)]
    public void Transaction_yields_to_another_client_and_stops_when_its_caller_leaves(int compares, int ranges)
    {
        var always = new Compare { Key = All.Key, RangeEnd = All.RangeEnd };
        (always.Target, always.Result) = (Compare.Types.CompareTarget.Mod, Compare.Types.CompareResult.Greater);
        var count = new RequestOp { RequestRange = new(All) { CountOnly = true, Revision = 50, Serializable = true } };
        var txn = new TxnRequest
        {
            Compare = { Enumerable.Repeat(always, compares) },
            Success = { Enumerable.Repeat(count, ranges) },
        };

        _cluster.Do(() => Task.WhenAll(TxnAsync(txn, int.MaxValue), ReadAsync(new(All) { Limit = 1000 }, "b")));
        _cluster.Do(() => TxnAsync(txn, turns: 1));

        Assert.Equal(["b 1000 None", "txn None", "txn RequestCanceled"], _finished);
        Assert.Equal(0, Member.Scheduler.Responses.Used);
    }

    private static RequestOp PutOf(int key, int value) => new()
    {
        RequestPut = new() { Key = ByteString.CopyFromUtf8($"{key}"), Value = ByteString.CopyFromUtf8($"{value}") },
    };

    private async Task<RangeResponse?> ReadAsync(RangeRequest request, string client, Caller? caller = null)
    {
        var origin = new RequestOrigin(caller ?? new Caller(int.MaxValue), client);
        ApplyResult result = await Member.Kv.RangeAsync(default, new(request.ToByteArray()), null, origin);
        _finished.Add($"{client} {request.Limit} {result.Error}");
        using var rest = result.Response as RangeRest;
        rest?.WriteNext(result.Body!, int.MaxValue);
        return result.Error == EtcdError.None ? RangeResponse.Parser.ParseFrom(result.Body!.Written) : null;
    }

    private async Task<RangeResponse?> TxnAsync(TxnRequest request, int turns)
    {
        var origin = new RequestOrigin(new Caller(turns), "a");
        ValueTask<ApplyResult> result = Member.Kv.TxnAsync(default, new(request.ToByteArray()), null, origin);
        _finished.Add($"txn {(await result).Error}");
        return null;
    }

    private sealed class Caller(int turns) : ICallInspector
    {
        public Action? OnTurn { get; init; }

        public Flow FlowOf(object call) => new((string)call, "", "");

        public bool IsGone(object call)
        {
            OnTurn?.Invoke();
            return turns-- <= 0;
        }

        public Task? WaitForReader(object call) => null;
    }
}
