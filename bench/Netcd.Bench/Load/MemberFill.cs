using Netcd.Processes;
using Netcd.Protocol.Rpc;

namespace Netcd.Bench.Load;

/// <summary>Writes many keys over a cluster member's own channel, which may use TLS.</summary>
internal static class MemberFill
{
    private const int PutsPerTransaction = 100;

    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    /// <summary>Sends the puts with the numbers below <paramref name="count"/>, and returns their revisions.</summary>
    public static async Task<long[]> RunAsync(ClusterMember member, int count, Func<int, PutRequest> put)
    {
        long[] revisions = new long[count];
        var options = new ParallelOptions { MaxDegreeOfParallelism = 8 };
        await Parallel.ForEachAsync(Enumerable.Range(0, count).Chunk(PutsPerTransaction), options, async (numbers, _) =>
        {
            var txn = new TxnRequest();
            txn.Success.Add(numbers.Select(number => new RequestOp { RequestPut = put(number) }));
            TxnResponse response = await member.CallAsync("KV/Txn", txn, TxnResponse.Parser, Timeout);
            revisions.AsSpan(numbers[0], numbers.Length).Fill(response.Header.Revision);
        });
        return revisions;
    }
}
