using System.Diagnostics;
using Google.Protobuf;
using Netcd.Protocol.Rpc;

namespace Netcd.Bench.Limits;

/// <summary>Many keys of 32 bytes that come in random order: the cost of calls, memory, and the start after a kill.</summary>
internal sealed class LargeStore(ServerUnderTest server, Sizes sizes, LimitsTable table)
{
    /// <summary>A flag that leaves room for any size.</summary>
    public const string Quota = "--quota-backend-bytes=1000000000000";

    private const int FewKeys = 10_000;
    private const int Steps = 10;

    private static readonly ByteString Small = Filler.Value(256);

    private readonly string _size = $"{Sizes.Short(sizes.LargeKeys)} keys";

    /// <summary>Fills the server.</summary>
    public async Task GrowAsync()
    {
        ByteString value = Filler.Value(sizes.LargeValueBytes);
        await FillAsync(0, FewKeys);
        await PutAsync(FewKeys, sizes.GrowthPuts);
        LoadResult fewPuts = await PutAsync(FewKeys, 4 * sizes.GrowthPuts);
        LoadResult fewReads = await ReadAsync(FewKeys, sizes.GrowthPuts);
        for (int step = 1, keys = FewKeys; step <= Steps; step++)
        {
            int next = Math.Max(keys, (int)((long)sizes.LargeKeys * step / Steps));
            await FillAsync(keys, next);
            Console.Error.WriteLine($"{keys = next:N0} keys, {server.Cost.OwnMegabytes:N0} MB of own memory");
        }

        await Task.Delay(sizes.Settling);
        table.Add($"{_size}: database, GB", new FileInfo(server.Database).Length / 1e9);
        table.Add("own memory per key, bytes", server.Cost.OwnMegabytes * 1e6 / sizes.LargeKeys, 100);
        table.Compare("put of a random key: CPU µs, beside 10 k keys", (await PutAsync(sizes.LargeKeys, 4 * sizes.GrowthPuts)).CpuMicroseconds, fewPuts.CpuMicroseconds, 1.15);
        table.Compare("reads of random keys a second, beside 10 k keys", (await ReadAsync(sizes.LargeKeys, sizes.GrowthPuts)).PerSecond, fewReads.PerSecond);

        Task FillAsync(int from, int to) => Filler.FillAsync(server, from, to, number => new PutRequest { Key = Key(number), Value = value });
    }

    /// <summary>Kills the server under load. Full speed is four fifths of the puts and reads a second before.</summary>
    public async Task RestartAsync()
    {
        double before = await MixedSecondsAsync();
        Task load = PutAsync(sizes.LargeKeys, 100 * sizes.GrowthPuts);
        await Task.Delay(sizes.Settling);
        await server.KillAsync();
        await load.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        long started = Stopwatch.GetTimestamp();
        await server.RestartAsync();
        table.Add("killed under load: seconds until healthy", server.StartTime.TotalSeconds, 3);
        while (before / await MixedSecondsAsync() < 0.8 && Stopwatch.GetElapsedTime(started).TotalMinutes < 3)
        {
            Console.Error.WriteLine("not at full speed yet");
        }

        table.Add("seconds until a round of load has run at full speed", Stopwatch.GetElapsedTime(started).TotalSeconds, 10);
        table.Add("own memory per key after that, bytes", server.Cost.OwnMegabytes * 1e6 / sizes.LargeKeys, 100);
    }

    private static ByteString Key(int number) => ByteString.CopyFromUtf8($"/registry/{(ulong)number * 0x9E3779B97F4A7C15:x16}{number & 0xFFFFFF:x6}");

    private async Task<double> MixedSecondsAsync() =>
        (await PutAsync(sizes.LargeKeys, sizes.GrowthPuts / 5)).Seconds + (await ReadAsync(sizes.LargeKeys, sizes.GrowthPuts / 5)).Seconds;

    private Task<LoadResult> PutAsync(int keys, int count) =>
        ClosedLoop.RunAsync(server, "KV/Put", 10, 1000, count, _ => new PutRequest { Key = Key(Random.Shared.Next(keys)), Value = Small }.ToByteArray());

    private Task<LoadResult> ReadAsync(int keys, int count) =>
        ClosedLoop.RunAsync(server, "KV/Range", 10, 100, count, _ => new RangeRequest { Key = Key(Random.Shared.Next(keys)) }.ToByteArray());
}
