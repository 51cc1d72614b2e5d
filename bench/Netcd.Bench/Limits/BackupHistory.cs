using Google.Protobuf;
using Netcd.Bench.Interfaces;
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
            double seconds = Seconds(full[i]);
            table.Compare($"{name} in {size}: seconds, beside a restore", seconds, Seconds(full[0]), most: i);
            table.Compare($"{name}: seconds, beside a quarter of the changes", seconds, Seconds(quarter[i]), MaxGrowth);
            table.Add($"{name}: peak memory, MB", full[i].PeakMegabytes, MaxMegabytes);
        }

        double Seconds(Cost cost) => cost.Elapsed.TotalSeconds / options.Rounds;
    }

    /// <summary>Returns the costs of a restore, a history and a diff.</summary>
    private static async Task<Cost[]> MeasureAsync(BenchOptions options, int changes)
    {
        using var files = new TempFolder();
        string backup = files["backup"];
        await RecordAsync(options, backup, changes);
        string programs = Path.GetDirectoryName(options.Netcd)!;
        string[] history = [$"{programs}/etcdctl", "history", Filler.Key(0).ToStringUtf8(), "--backup", backup];
        string[] diff = [$"{programs}/etcdctl", "diff", $"--from={1 + (changes / 2)}", "--backup", backup];
        return
        [
            await ToolMeter.RunAsync(
                options.Rounds, run => [$"{programs}/etcdutl", "restore", backup, "--data-dir", files[$"data{run}"]]),
            await ToolMeter.RunAsync(options.Rounds, _ => history),
            await ToolMeter.RunAsync(options.Rounds, _ => diff),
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
}
