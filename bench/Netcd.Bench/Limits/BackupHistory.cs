using System.Diagnostics;
using Google.Protobuf;
using Netcd.Protocol.Rpc;
using Netcd.TestSupport;

namespace Netcd.Bench.Limits;

/// <summary>Compares history and diff of a continuous backup with its restore, at two sizes.</summary>
internal static class BackupHistory
{
    private const int MaxMegabytes = 256;

    /// <summary>Linear growth gives 4. The rest allows for the noise of a run that takes a second.</summary>
    private const int MaxGrowth = 5;

    /// <summary>The backup has a tenth as many changes as <c>--keys</c>, and two for each key.</summary>
    public static async Task RunAsync(BenchOptions options, LimitsTable table)
    {
        int changes = options.Sizes.LargeKeys / 10;
        Cost[] quarter = await MeasureAsync(options, changes / 4);
        Cost[] full = await MeasureAsync(options, changes);
        string size = $"a backup with {Sizes.Short(changes)} changes of {options.Sizes.LargeValueBytes} B";
        foreach ((int i, string name) in ((int, string)[])[(1, "history of one key"), (2, "diff of all keys")])
        {
            table.Compare($"{name} in {size}: seconds, beside a restore", full[i].Seconds, full[0].Seconds, most: i);
            table.Compare($"{name}: seconds, beside a quarter of it", full[i].Seconds, quarter[i].Seconds, MaxGrowth);
            table.Add($"{name}: peak memory, MB", full[i].Megabytes, MaxMegabytes);
        }
    }

    /// <summary>Returns the costs of a restore, a history and a diff.</summary>
    private static async Task<Cost[]> MeasureAsync(BenchOptions options, int changes)
    {
        using var files = new TempFolder();
        string backup = files["backup"];
        await RecordAsync(options, backup, changes);
        string programs = Path.GetDirectoryName(options.Netcd)!;
        List<Cost[]> rounds = [];
        for (int round = 0; round < options.Rounds; round++)
        {
            using var restored = new TempFolder();
            rounds.Add(
            [
                await TimeAsync(0, $"{programs}/etcdutl", "restore", backup, "--data-dir", restored["data"]),
                await TimeAsync(0, $"{programs}/etcdctl", "history", Filler.Key(0).ToStringUtf8(), "--backup", backup),
                await TimeAsync(1, $"{programs}/etcdctl", "diff", $"--from={1 + (changes / 2)}", "--backup", backup),
            ]);
        }

        return
        [
            .. Enumerable.Range(0, 3).Select(i => new Cost(
                rounds.Select(round => round[i].Seconds).Order().ElementAt(rounds.Count / 2),
                rounds.Max(round => round[i].Megabytes))),
        ];
    }

    private static async Task RecordAsync(BenchOptions options, string backup, int changes)
    {
        await using ServerUnderTest server = await ServerUnderTest.StartAsync(options.Netcd, "--backup-to", backup);
        await WaitForAsync(backup, "full-*");
        await ClosedLoop.RunAsync(server, "KV/Put", 8, 256, changes, number =>
        {
            // Equal values would compress, which would make the backup small.
            byte[] value = new byte[options.Sizes.LargeValueBytes];
            Random.Shared.NextBytes(value);
            return new PutRequest { Key = Filler.Key(number % (changes / 2)), Value = ByteString.CopyFrom(value) }
                .ToByteArray();
        });
        await WaitForAsync(backup, $"changes-*-{changes + 1}");
    }

    private static async Task WaitForAsync(string backup, string pattern)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(5));
        while (!Directory.Exists(backup) || Directory.GetFiles(backup, pattern, SearchOption.AllDirectories) is [])
        {
            await Task.Delay(100, timeout.Token);
        }
    }

    private static async Task<Cost> TimeAsync(int status, params string[] command)
    {
        long started = Stopwatch.GetTimestamp();
        string[] silenced = ["-c", "exec \"$@\" > /dev/null", "sh", .. command];
        using Process process = Process.Start(new ProcessStartInfo("sh", silenced) { RedirectStandardError = true })!;
        Task<string> errors = process.StandardError.ReadToEndAsync();
        long peak = 0;
        for (; await Task.WhenAny(errors, Task.Delay(20)) != errors; process.Refresh())
        {
            try
            {
                peak = Math.Max(peak, process.PeakWorkingSet64);
            }
            catch (InvalidOperationException)
            {
                // The process has just ended.
            }
        }

        await process.WaitForExitAsync();
        return process.ExitCode == status
            ? new(Stopwatch.GetElapsedTime(started).TotalSeconds, peak / 1e6)
            : throw new InvalidOperationException($"{string.Join(' ', command)} failed: {await errors}");
    }

    private sealed record Cost(double Seconds, double Megabytes);
}
