using Google.Protobuf;
using Netcd.Protocol.Rpc;

namespace Netcd.Bench.Limits;

/// <summary>Compares <c>RangeStream</c> with <c>Range</c>, and with itself on a tenth of the keys.</summary>
internal static class RangeStreams
{
    private const int ValueSize = 256;
    private const int Reads = 5;

    public static async Task RunAsync(BenchOptions options, LimitsTable table)
    {
        int keys = options.Sizes.Keys[^1];
        await using ServerUnderTest server = await ServerUnderTest.StartAsync(options.Netcd);
        await Filler.FillAsync(server, 0, keys, ValueSize);

        (double stream, double range) = await CompareAsync(
            ("KV/RangeStream", keys), ("KV/Range", keys), static load => load.CpuMicroseconds);
        table.Compare($"RangeStream of {Sizes.Short(keys)} keys: CPU µs per key, beside Range", stream, range, 1);

        (double all, double tenth) = await CompareAsync(
            ("KV/RangeStream", keys), ("KV/RangeStream", keys / 10), static load => load.CpuMicroseconds);
        table.Compare("the same, beside a tenth of the keys", all, tenth);

        // The puts use CPU time too, so this compares the duration.
        using var writing = new CancellationTokenSource();
        Task writes = WriteAsync(server, keys, writing.Token);
        (all, tenth) = await CompareAsync(
            ("KV/RangeStream", keys), ("KV/RangeStream", keys / 10), static load => 1e6 / load.PerSecond);
        await writing.CancelAsync();
        await writes;
        table.Compare("under writes: µs per key, beside a tenth of the keys", all, tenth);

        async Task<(double, double)> CompareAsync(
            (string Method, int Keys) first, (string Method, int Keys) second, Func<LoadResult, double> perCall)
        {
            Dictionary<int, double> firsts = [], seconds = [];
            for (int round = 0; round < options.Rounds; round++)
            {
                firsts[round] = perCall(await ReadAsync(first.Method, first.Keys)) / first.Keys;
                seconds[round] = perCall(await ReadAsync(second.Method, second.Keys)) / second.Keys;
            }

            return (new Spread(firsts).Median, new Spread(seconds).Median);
        }

        Task<LoadResult> ReadAsync(string method, int count) => H2Load.RunAsync(
            server, method, new RangeRequest { Key = Filler.Key(0), RangeEnd = Filler.Key(count) }, 1, 1,
            Reads * keys / count);
    }

    private static async Task WriteAsync(ServerUnderTest server, int keys, CancellationToken stop)
    {
        ByteString value = Filler.Value(ValueSize);
        while (!stop.IsCancellationRequested)
        {
            await ClosedLoop.RunAsync(server, "KV/Put", 1, 1, 1_000, _ =>
                new PutRequest { Key = Filler.Key(Random.Shared.Next(keys)), Value = value }.ToByteArray());
        }
    }
}
