using System.Diagnostics;
using Google.Protobuf;
using Netcd.Protocol.Rpc;
using Netcd.Rpc.Client;
using Netcd.TestSupport;

namespace Netcd.Bench.Limits;

/// <summary>Work on a large member as a whole: a new member beside it, and all kinds of maintenance at once.</summary>
internal sealed class Upkeep(ServerUnderTest server, BenchOptions options, LimitsTable table)
{
    /// <summary>Compares a new member with a plain copy of the database on the same disk.</summary>
    public async Task JoinAsync()
    {
        double copy;
        using (var folder = new TempFolder())
        {
            long started = Stopwatch.GetTimestamp();
            await Generator.RunAsync("dd", [$"if={server.Database}", $"of={folder["copy"]}", "bs=1M", "conv=fsync", "status=none"]);
            copy = Stopwatch.GetElapsedTime(started).TotalSeconds;
        }

        await using ServerUnderTest learner = await server.AddLearnerAsync();
        table.Compare("new member: seconds until it serves, beside a copy of the file", learner.StartTime.TotalSeconds, copy, 1.25);
        await server.RemoveLearnersAsync();
    }

    /// <summary>A snapshot, a compaction, a defragmentation, a range of 1 GB and a new member begin together.</summary>
    /// <param name="program">The name of the server in the rows.</param>
    public async Task AllAtOnceAsync(string program)
    {
        using var channel = new RpcChannel(server.EndPoint);
        StatusResponse status = await channel.UnaryAsync("/etcdserverpb.Maintenance/Status", new StatusRequest(), StatusResponse.Parser);
        ByteString all = ByteString.CopyFrom(0);
        using StallProbe before = await StallProbe.StartAsync(server);
        await Task.Delay(2 * options.Sizes.Settling);
        var quiet = await before.StopAsync();

        using StallProbe probe = await StallProbe.StartAsync(server);
        long started = Stopwatch.GetTimestamp();
        Task work = Task.WhenAll(
            TellAsync("snapshot", H2Load.CallAsync(server, "Maintenance/Snapshot", new SnapshotRequest())),
            TellAsync("range", H2Load.CallAsync(server, "KV/Range", new RangeRequest { Key = all, RangeEnd = all, Limit = (1 << 30) / (options.Sizes.LargeValueBytes + 50) })),
            TellAsync("compaction", channel.UnaryAsync("/etcdserverpb.KV/Compact", new CompactionRequest { Revision = status.Header.Revision, Physical = true }.ToByteArray()).AsTask()),
            TellAsync("defragmentation", channel.UnaryAsync("/etcdserverpb.Maintenance/Defragment", new DefragmentRequest().ToByteArray()).AsTask()));
        await using ServerUnderTest learner = await server.AddLearnerAsync();
        await work;
        var busy = await probe.StopAsync();
        table.Add($"{program}, all maintenance at once: seconds", Stopwatch.GetElapsedTime(started).TotalSeconds);
        table.Compare($"{program}, a read meanwhile: p99 ms, beside a quiet server", busy.Read.Percentile(0.99), quiet.Read.Percentile(0.99), 5);
        table.Compare($"{program}, a put meanwhile: p99 ms, beside a quiet server", busy.Write.Percentile(0.99), quiet.Write.Percentile(0.99), 5);
        table.Add($"{program}, longest read meanwhile, ms", busy.Read.Percentile(1));
        table.Add($"{program}, longest put meanwhile, ms", busy.Write.Percentile(1));

        async Task TellAsync(string name, Task task)
        {
            await task;
            Console.Error.WriteLine($"{name}: done after {Stopwatch.GetElapsedTime(started).TotalSeconds:0.0} s");
        }
    }
}
