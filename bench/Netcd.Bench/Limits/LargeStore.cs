using System.Diagnostics;
using Google.Protobuf;
using Netcd.Protocol.Rpc;

namespace Netcd.Bench.Limits;

/// <summary>Keys of 32 bytes that come in random order: the cost of calls, memory, and the start after a kill.</summary>
internal sealed class LargeStore(ServerUnderTest server, Sizes sizes, LimitsTable table)
{
    /// <summary>A flag that leaves room for any size.</summary>
    public const string Quota = "--quota-backend-bytes=1000000000000";

    private const int FewKeys = 10_000;
    private const int KeysPerProgressLine = 1_000_000;

    private static readonly ByteString Small = Filler.Value(256);

    private double BytesPerKey => server.Cost.OwnMegabytes * 1e6 / sizes.LargeKeys;

    /// <summary>Fills the server.</summary>
    public async Task GrowAsync()
    {
        await FillAsync();
        await Task.Delay(sizes.Settling);
        table.Add($"{Sizes.Short(sizes.LargeKeys)} keys: database, GB", new FileInfo(server.Database).Length / 1e9);
        table.Add("own memory per key, bytes", BytesPerKey, 100);
    }

    /// <summary>Puts and reads in turn with a server of few keys.</summary>
    public async Task CompareAsync(string program, int rounds)
    {
        await using ServerUnderTest other = await ServerUnderTest.StartAsync(program);
        var small = new LargeStore(other, sizes with { LargeKeys = FewKeys }, table);
        await small.FillAsync();
        await small.PutAsync(sizes.GrowthPuts);

        // The key index is saved after a sixteenth of it has changed. In a shorter round, chance would decide whether
        // that cost is included.
        int puts = Math.Max(3 * sizes.GrowthPuts, sizes.LargeKeys / 16);
        (LoadResult many, LoadResult few) = (LoadResult.None, LoadResult.None);
        for (int round = 0; round < rounds; round++)
        {
            many += await PutAsync(puts);
            few += await small.PutAsync(puts);
        }

        table.Compare("put of a random key: CPU µs, beside 10 k keys", many.CpuMicroseconds, few.CpuMicroseconds, 1.15);
        table.Compare("reads of random keys a second, beside 10 k keys", (await ReadAsync(sizes.GrowthPuts)).PerSecond, (await small.ReadAsync(sizes.GrowthPuts)).PerSecond);
    }

    /// <summary>Kills the server under load in each round, and reports the median times of the restarts.</summary>
    public async Task RestartAsync(int rounds)
    {
        Dictionary<int, double> healthy = [], fullSpeed = [];
        for (int round = 0; round < rounds; round++)
        {
            (healthy[round], fullSpeed[round]) = await RestartOnceAsync();
            Console.Error.WriteLine($"healthy after {healthy[round]:0.0} s, full speed after {fullSpeed[round]:0.0} s");
        }

        table.Add("killed under load: seconds until healthy", new Spread(healthy).Median, 3);
        table.Add("seconds until a round of load has run at full speed", new Spread(fullSpeed).Median, 10);
        table.Add("own memory per key after that, bytes", BytesPerKey, 100);
    }

    /// <summary>Returns the key with a number. The order of the keys is unrelated to that of the numbers.</summary>
    public static ByteString Key(int number) => ByteString.CopyFromUtf8(
        $"/registry/{HashCode.Combine(number):x8}{HashCode.Combine(number, 1) >>> 8:x6}{number:x8}");

    /// <summary>Full speed is four fifths of the puts and reads per second before the kill.</summary>
    private async Task<(double Healthy, double FullSpeed)> RestartOnceAsync()
    {
        double before = await MixedSecondsAsync();
        Task load = PutAsync(100 * sizes.GrowthPuts);
        await Task.Delay(sizes.Settling);
        await server.KillAsync();
        await load.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        long started = Stopwatch.GetTimestamp();
        await server.RestartAsync();
        while (before / await MixedSecondsAsync() < 0.8 && Stopwatch.GetElapsedTime(started).TotalMinutes < 3)
        {
            Console.Error.WriteLine("not at full speed yet");
        }

        return (server.StartTime.TotalSeconds, Stopwatch.GetElapsedTime(started).TotalSeconds);
    }

    internal async Task FillAsync()
    {
        ByteString value = Filler.Value(sizes.LargeValueBytes);
        for (int from = 0; from < sizes.LargeKeys; from += KeysPerProgressLine)
        {
            int to = Math.Min(from + KeysPerProgressLine, sizes.LargeKeys);
            await Filler.FillAsync(server, from, to, number => new PutRequest { Key = Key(number), Value = value });
            Console.Error.WriteLine($"{to:N0} keys, {server.Cost.OwnMegabytes:N0} MB of own memory");
        }
    }

    private async Task<double> MixedSecondsAsync() =>
        (await PutAsync(sizes.GrowthPuts / 5)).Seconds + (await ReadAsync(sizes.GrowthPuts / 5)).Seconds;

    private Task<LoadResult> PutAsync(int count) =>
        ClosedLoop.RunAsync(server, "KV/Put", 10, 1000, count, _ => new PutRequest { Key = Key(Random.Shared.Next(sizes.LargeKeys)), Value = Small }.ToByteArray());

    private Task<LoadResult> ReadAsync(int count) =>
        ClosedLoop.RunAsync(server, "KV/Range", 10, 100, count, _ => new RangeRequest { Key = Key(Random.Shared.Next(sizes.LargeKeys)) }.ToByteArray());
}
