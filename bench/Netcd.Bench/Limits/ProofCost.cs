using Netcd.TestSupport;

namespace Netcd.Bench.Limits;

/// <summary>Compares the CPU time of a backup's proof at two sizes, under a memory limit.</summary>
internal static class ProofCost
{
    private const int MaxKeys = 1_200_000;

    public static async Task RunAsync(BenchOptions options, LimitsTable table)
    {
        int keys = Math.Min(MaxKeys, options.Sizes.LargeKeys);
        table.Compare(
            $"proof of a backup with {Sizes.Short(keys)} keys: CPU seconds, beside a tenth of the keys",
            await MeasureAsync(options, keys), await MeasureAsync(options, keys / 10), most: 13);
    }

    private static async Task<double> MeasureAsync(BenchOptions options, int keys)
    {
        using var files = new TempFolder();
        string backup = files["backup"];
        Environment.SetEnvironmentVariable("GOMEMLIMIT", "256MiB");
        try
        {
            await using ServerUnderTest server = await ServerUnderTest.StartAsync(
                options.Netcd, "--backup-to", backup, "--backup-interval=500ms", "--backup-proof-interval=4s",
                "--scrub-interval=0");
            await Filler.FillAsync(server, 0, keys, valueSize: 6);

            // The proof that is running may have begun with fewer keys.
            await ProofsAsync(backup, 2);
            TimeSpan before = server.Cost.Cpu;
            await ProofsAsync(backup, options.Rounds);
            return (server.Cost.Cpu - before).TotalSeconds / options.Rounds;
        }
        finally
        {
            Environment.SetEnvironmentVariable("GOMEMLIMIT", null);
        }
    }

    /// <summary>Waits until a number of further proofs have ended.</summary>
    private static async Task ProofsAsync(string backup, int count)
    {
        using var timeout = new CancellationTokenSource(TimeSpan.FromMinutes(15));
        HashSet<string> seen = [.. Notes()];
        for (int wanted = seen.Count + count; seen.Count < wanted; seen.UnionWith(Notes()))
        {
            await Task.Delay(100, timeout.Token);
        }

        string[] Notes() => Directory.GetFiles(backup, "proof-*-restored", SearchOption.AllDirectories);
    }
}
