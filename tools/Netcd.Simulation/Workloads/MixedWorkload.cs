using Google.Protobuf;
using Netcd.Protocol.Rpc;
using Netcd.Simulation.Clients;
using Netcd.Simulation.Runs;

namespace Netcd.Simulation.Workloads;

/// <summary>
/// Draws transactions from the whole grammar of the API, and compacts at any revision. It does not avoid requests that
/// the server must reject, because a rejected request must have no effect either.
/// </summary>
internal sealed class MixedWorkload(Stage stage, Client client, Breadth breadth)
{
    /// <summary>These keys sort last, so a range without an end contains no key of another workload.</summary>
    public const char Prefix = 'z';

    private const int Keys = 6;
    private static readonly TimeSpan Think = TimeSpan.FromMilliseconds(20);
    private static readonly ByteString NoEnd = Client.Bytes("\0");

    private Random Random => client.Random;

    public async Task RunAsync()
    {
        int stepsPerCompaction = 5 << Random.Next(5);
        while (!stage.IsOver)
        {
            Operation operation = await (Chance(stepsPerCompaction) ? CompactAsync() : NextAsync());
            await client.PauseAsync((operation.Status == CallStatus.Answered ? Think : Think * 4) / stage.Pace);
        }
    }

    private Task<Operation> NextAsync() => Random.Next(16) switch
    {
        < 2 => client.RangeAsync(Range(mayNameRevision: true)),
        < 6 => client.PutAsync(Put(Key())),
        < 8 => client.DeleteAsync(Delete()),
        _ => client.TxnAsync(Txn(depth: 0, [.. Enumerable.Range(0, Keys)])),
    };

    private async Task<Operation> CompactAsync()
    {
        long newest = stage.Target.Truth.Newest;
        long revision = Chance(2)
            ? newest
            : Random.NextInt64(Math.Min(stage.Compacted, newest), newest + 1 + stage.CompactsAhead);
        Operation compaction = await client.CompactAsync(new() { Revision = revision, Physical = Chance(2) });

        // A compaction without a response may have happened, too.
        stage.Compacted = compaction.CertainlyFailed ? stage.Compacted : Math.Max(stage.Compacted, revision);

        // A compaction must not change the state at its revision.
        return compaction.Succeeded
            ? await client.RangeAsync(new RangeRequest { Key = KeyAt(0), RangeEnd = NoEnd, Revision = revision })
            : compaction;
    }

    private TxnRequest Txn(int depth, List<int> unwritten)
    {
        var txn = new TxnRequest();
        for (int i = Chance(2) ? 0 : Random.Next(1, 3); i > 0; i--)
        {
            txn.Compare.Add(Comparison());
        }

        for (int i = Random.Next(1, 5); i > 0; i--)
        {
            txn.Success.Add(Part(depth, unwritten));
        }

        for (int i = txn.Compare.Count == 0 ? 0 : Random.Next(3); i > 0; i--)
        {
            txn.Failure.Add(Part(depth, unwritten));
        }

        return txn;
    }

    private RequestOp Part(int depth, List<int> unwritten) => Random.Next(depth < 2 ? 9 : 8) switch
    {
        < 3 when breadth.RepeatsKeys => new() { RequestPut = Put(Key()) },
        < 6 when breadth.RepeatsKeys => new() { RequestDeleteRange = Delete() },
        < 4 when unwritten.Count > 0 => new() { RequestPut = Put(Take(unwritten)) },
        < 6 when unwritten.Count > 0 => new() { RequestDeleteRange = new() { Key = Take(unwritten) } },
        < 8 => new() { RequestRange = Range(breadth.ReadsRevisionsInWrites) },
        _ => new() { RequestTxn = Txn(depth + 1, unwritten) },
    };

    private PutRequest Put(ByteString key) =>
        new() { Key = key, Value = Client.Bytes(stage.NewValue()), PrevKv = Chance(3) };

    private DeleteRangeRequest Delete() => new() { Key = Key(), RangeEnd = End(), PrevKv = Chance(3) };

    private RangeRequest Range(bool mayNameRevision) => new()
    {
        Key = Key(),
        RangeEnd = End(),
        Revision = mayNameRevision && Chance(2) ? stage.AnyRevision(Random) : 0,
        Limit = Chance(4) ? Random.Next(1, Keys) : 0,
        CountOnly = Chance(8),
        Serializable = Chance(4),
    };

    private Compare Comparison()
    {
        var compare = new Compare { Key = Key(), RangeEnd = End() };
        compare.Result = (Compare.Types.CompareResult)Random.Next(4);
        if (Chance(2))
        {
            compare.Target = Compare.Types.CompareTarget.Version;
            compare.Version = Random.Next(3);
        }
        else
        {
            compare.Target = Compare.Types.CompareTarget.Mod;
            compare.ModRevision = stage.AnyRevision(Random);
        }

        return compare;
    }

    private ByteString Take(List<int> unwritten)
    {
        int key = unwritten[Random.Next(unwritten.Count)];
        unwritten.Remove(key);
        return KeyAt(key);
    }

    private ByteString End() => Random.Next(3) switch { 0 => NoEnd, 1 => Key(), _ => ByteString.Empty };

    private ByteString Key() => KeyAt(Random.Next(Keys));

    private static ByteString KeyAt(int key) => Client.Bytes($"{Prefix}{key:d2}");

    private bool Chance(int oneIn) => Random.Next(oneIn) == 0;
}
