using Google.Protobuf;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Election;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using Netcd.Simulation.Clients;
using Netcd.Simulation.Verification;
using Netcd.Simulation.Workloads;

namespace Netcd.Simulation.Tests.Verification;

/// <summary>Tests the checkers on histories that only the wider generators produce.</summary>
public sealed class WideHistoryTests
{
    private static readonly ByteString Key = Client.Bytes("a");

    private readonly TruthBuilder _history = new();

    [Theory]
    [InlineData(3, 1, true)]
    [InlineData(2, 2, false)]
    public void A_key_that_is_deleted_and_put_at_one_revision_starts_over(long created, long version, bool isRight)
    {
        PutFirstValue();
        var tombstone = new KeyValue { Key = Key, ModRevision = 3 };
        KeyValue pair = TruthBuilder.Pair("a", "v2", created, 3, version);
        _history.Truth.Show("n0", 3,
        [
            new KeyChange(new Revision(3, 0), IsDelete: true, IsCreate: false, Key.Memory, tombstone.ToByteArray()),
            new KeyChange(new Revision(3, 1), IsDelete: false, IsCreate: true, Key.Memory, pair.ToByteArray()),
        ]);
        var delete = new RequestOp { RequestDeleteRange = new() { Key = Key, RangeEnd = Client.Bytes("\0") } };
        var put = new RequestOp { RequestPut = Put("v2") };
        _history.Lost(OperationKind.Txn, new TxnRequest { Success = { delete, put } }, 20);

        Assert.Equal(isRight ? null : "versions", _history.Check().SingleOrDefault());
    }

    [Theory]
    [InlineData(false, true, true, true)]
    [InlineData(false, false, true, false)]
    [InlineData(true, true, true, true)]
    [InlineData(true, false, true, true)]
    [InlineData(true, true, false, false)]
    public void A_watch_may_miss_only_a_compacted_put_that_its_own_revision_deletes(
        bool isCompacted, bool seesPut, bool seesDelete, bool isRight)
    {
        var put = new Event { Kv = TruthBuilder.Pair("a", "v1", 2, 2, 1) };
        var delete = new Event { Type = Event.Types.EventType.Delete, Kv = new() { Key = Key, ModRevision = 2 } };
        _history.Truth.Show("n0", 2,
        [
            new KeyChange(new Revision(2, 0), IsDelete: false, IsCreate: true, Key.Memory, put.Kv.ToByteArray()),
            new KeyChange(new Revision(2, 1), IsDelete: true, IsCreate: false, Key.Memory, delete.Kv.ToByteArray()),
        ]);
        var response = new WatchResponse { Header = new() { Revision = 2 } };
        response.Events.Add(new[] { put, delete }.Where(e => e == put ? seesPut : seesDelete));

        new WatchCheck(_history.Truth, 0, _history.Violations)
        {
            Removable = isCompacted ? [.. _history.Truth.At(2).TransientPuts] : [],
        }.Run(new WatchRecord
        {
            Name = "w",
            Request = new() { Key = Key },
            Start = 2,
            IsComplete = true,
            Responses = { response },
        });

        Assert.Equal(isRight, !_history.Violations.Any);
    }

    [Theory]
    [InlineData(EtcdError.FutureRevision, 3, null)]
    [InlineData(EtcdError.FutureRevision, 2, "linearizable")]
    [InlineData(EtcdError.Compacted, 1, "compaction")]
    internal void An_error_about_a_revision_inside_a_transaction_must_be_true(
        EtcdError error, long read, string? broken)
    {
        PutFirstValue();
        _history.Failed(OperationKind.Txn, new TxnRequest { Success = { ReadAt(read) } }, error, 20, 30);

        Assert.Equal(broken, _history.Check().SingleOrDefault());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void A_future_revision_matters_only_in_the_branch_that_runs(bool runs)
    {
        PutFirstValue();
        var request = new TxnRequest { Success = { ReadAt(runs ? 9 : 2) }, Failure = { ReadAt(9) } };
        var range = new RangeResponse { Count = 1, Kvs = { TruthBuilder.Pair("a", "v1", 2, 2, 1) } };
        var response = new TxnResponse { Succeeded = true, Responses = { new ResponseOp { ResponseRange = range } } };
        _history.Answered(OperationKind.Txn, request, 2, response, 20, 30);

        Assert.Equal(runs ? "linearizable read" : null, _history.Check().SingleOrDefault());
    }

    [Theory]
    [InlineData("queue/1", "queue/2", false)]
    [InlineData("queue/2", "queue/1", true)]
    public void A_candidate_wins_only_if_its_key_outlives_the_older_one(string first, string second, bool isBroken)
    {
        _history.Put("queue/1", "").Put("queue/2", "").Delete(first).Delete(second);
        Operation call =
            _history.Answered(OperationKind.Campaign, new CampaignRequest(), 0, new CampaignResponse(), 0, 9);

        WinCheck.Run(_history.Truth, [(call, new LockWin("c", "queue/2", 3, 2, 5))], _history.Violations);

        Assert.Equal(isBroken ? "one leader" : null, _history.Broken.SingleOrDefault());
    }

    [Fact]
    public void A_report_names_the_guarantee_and_only_the_operations_that_matter()
    {
        PutFirstValue();
        _history.Answered(OperationKind.Put, Put("v2"), 3, new PutResponse(), 20, 30);
        var compaction = new CompactionRequest { Revision = 2 };
        _history.Answered(OperationKind.Compact, compaction, 3, new CompactionResponse(), 40, 50);

        string[] lines = Evidence.Explain(new("watch reliable", "never saw revision 2", default), _history.Record)
            .Details.Split('\n', StringSplitOptions.TrimEntries);

        Assert.Equal(4, lines.Length);
        Assert.StartsWith("guarantee: A watch delivers", lines[1]);
        Assert.StartsWith("#0 c on n0.1: Put { key: a, value: v1 } -> OK at revision 2", lines[2]);
        Assert.StartsWith("#2 c on n0.1: Compact { revision: 2 }", lines[3]);
    }

    private void PutFirstValue() =>
        _history.Put("a", "v1").Answered(OperationKind.Put, Put("v1"), 2, new PutResponse(), 0, 10);

    private static PutRequest Put(string value) => new() { Key = Key, Value = Client.Bytes(value) };

    private static RequestOp ReadAt(long revision) => new() { RequestRange = new() { Key = Key, Revision = revision } };
}
