using System.Security.Cryptography;
using Google.Protobuf;
using Netcd.Bench.Interfaces;
using Netcd.Bench.Limits;
using Netcd.Protocol.Rpc;
using Netcd.Rpc.Client;
using Netcd.TestSupport;

namespace Netcd.Bench.Recovery;

/// <summary>Times the whole way from a snapshot or a continuous backup to the first served request.</summary>
/// <remarks>etcd has no continuous backup, so every way is compared with etcd's way from the snapshot.</remarks>
internal sealed class RecoveryRun(BenchOptions options)
{
    private const string Etcd = "etcd", Netcd = "netcd", FromDirectory = "directory", FromS3 = "S3";
    private const double MaxShareOfStep = 0.5, MaxShareOfWay = 0.333;

    private static readonly TimeSpan RequestDelay = TimeSpan.FromMilliseconds(30);

    private readonly Dictionary<(string Way, string Step), List<double>> _seconds = [];

    /// <summary>Prints a Markdown table of the medians.</summary>
    public async Task RunAsync(TextWriter output)
    {
        using var files = new TempFolder();
        var inputs = new RecoveryInputs(options.Inputs ?? files["inputs"], options.Sizes.RecoveryGigabytes);
        await inputs.PrepareAsync(options.Real);
        for (int round = 0; round < options.Rounds; round++)
        {
            await RunRoundAsync(inputs, files["copy"]);
        }

        output.WriteLine($"{new FileInfo(inputs.Snapshot).Length / 1e9:0.00} GB with {inputs.Keys:N0} keys\n");
        Report(new LimitsTable(output));
    }

    private static string EtcdutlOf(string server) => $"{Path.GetDirectoryName(server)}/etcdutl";

    /// <summary>Does the least that a restore must do, on two cores: one durable copy, and the hash.</summary>
    private static async Task CopyAndHashAsync(string source, string target)
    {
        await using var input = new FileStream(source, FileMode.Open, FileAccess.Read, FileShare.Read, 1 << 20);
        Task hashing = Task.Run(() => SHA256.HashData(input));
        File.Copy(source, target);
        await using var copy = new FileStream(target, FileMode.Open);
        copy.Flush(flushToDisk: true);
        await hashing;
    }

    private async Task RunRoundAsync(RecoveryInputs inputs, string copy)
    {
        // This brings the snapshot into the page cache for whichever step comes first.
        await using (FileStream snapshot = File.OpenRead(inputs.Snapshot))
        {
            await snapshot.CopyToAsync(Stream.Null);
        }

        await TimeAsync("limit", "copy", () => CopyAndHashAsync(inputs.Snapshot, copy));
        File.Delete(copy);
        foreach ((string way, string server) in ((string, string)[])[(Etcd, options.Real), (Netcd, options.Netcd)])
        {
            string[] snapshot = [EtcdutlOf(server), "snapshot"];
            await TimeAsync(way, "status", () => ToolMeter.RunToEndAsync([.. snapshot, "status", inputs.Snapshot]));
            await RecoverAsync(way, server, [.. snapshot, "restore", inputs.Snapshot], inputs.Keys);
        }

        string[] restore = [EtcdutlOf(options.Netcd), "restore"];
        int keys = inputs.Keys + RecoveryInputs.ChangedKeys;
        if (options.Selects(FromDirectory))
        {
            await RecoverAsync(FromDirectory, options.Netcd, [.. restore, inputs.Backup], keys);
        }

        if (options.Selects(FromS3))
        {
            using var bucket = new DelayedBucket(inputs.Backup, RequestDelay);
            await RecoverAsync(FromS3, options.Netcd, [.. bucket.Environment, .. restore, "s3://bucket"], keys);
        }
    }

    private async Task RecoverAsync(string way, string program, string[] restore, int keys)
    {
        await using ServerUnderTest server = await ServerUnderTest.RestoreAsync(
            program, member => TimeAsync(way, "restore", () => ToolMeter.RunToEndAsync([.. restore, .. member])),
            LargeStore.Quota);
        Add(way, "start", server.StartTime.TotalSeconds);
        Add(way, "all", _seconds[(way, "restore")][^1] + server.StartTime.TotalSeconds);

        using var channel = new RpcChannel(server.EndPoint);
        ByteString zero = ByteString.CopyFrom(0);
        var all = new RangeRequest { Key = zero, RangeEnd = zero, CountOnly = true };
        long count = (await channel.UnaryAsync("/etcdserverpb.KV/Range", all, RangeResponse.Parser)).Count;
        if (count != keys)
        {
            throw new InvalidOperationException($"{way}: the restored member has {count} keys instead of {keys}");
        }
    }

    private async Task TimeAsync(string way, string step, Func<Task> work)
    {
        // Otherwise the step would pay for the files that the previous one has written or deleted.
        await ToolMeter.RunToEndAsync(["sync"]);
        Cost cost = await ToolMeter.RunOnceAsync(work);
        Add(way, step, cost.Elapsed.TotalSeconds);
        Add(way, $"CPU of {step}", cost.Cpu.TotalSeconds);
    }

    private void Add(string way, string step, double seconds)
    {
        _seconds[(way, step)] = [.. _seconds.GetValueOrDefault((way, step), []), seconds];
        Console.Error.WriteLine($"{way}, {step}: {seconds:0.00} s");
    }

    private void Report(LimitsTable table)
    {
        Compare("`snapshot status`", Netcd, "status", MaxShareOfStep);
        Compare("`snapshot restore`", Netcd, "restore", MaxShareOfStep);
        Compare("the first start after it", Netcd, "start", null);
        Compare("from a snapshot to the first request", Netcd, "all", MaxShareOfWay);
        foreach (string way in ((string[])[FromDirectory, FromS3]).Where(options.Selects))
        {
            Compare($"from a backup ({way}) to the first request", way, "all", MaxShareOfWay);
        }

        table.Compare(
            "`snapshot restore`: seconds, beside a copy with its hash", Median(Netcd, "restore"),
            Median("limit", "copy"));

        void Compare(string name, string way, string step, double? most) =>
            table.Compare($"{name}: seconds, beside etcd", Median(way, step), Median(Etcd, step), most);

        double Median(string way, string step) => Spread.Of(_seconds[(way, step)]).Median;
    }
}
