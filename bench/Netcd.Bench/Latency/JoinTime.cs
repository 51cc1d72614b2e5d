using System.Diagnostics;
using Google.Protobuf;
using Netcd.Bench.Load;
using Netcd.Processes;

namespace Netcd.Bench.Latency;

/// <summary>Measures how long it takes to add a member to an idle cluster with a large database.</summary>
internal static class JoinTime
{
    /// <summary>Returns the seconds from adding a learner until it serves clients.</summary>
    /// <param name="program">The server.</param>
    /// <param name="roundTrip">The delay that relays add between the members, or zero for no relays.</param>
    /// <param name="options">The number of rounds and keys.</param>
    public static async Task<Spread> MeasureAsync(string program, TimeSpan roundTrip, BenchOptions options)
    {
        var kind = new Toolset(program, program, "", null);
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(new ClusterOptions
        {
            Kinds = [kind],
            HasRelays = roundTrip > TimeSpan.Zero,

            // As in a cluster that has run for a while, the start of the log is gone, so a new member needs a snapshot.
            Arguments = static _ => ["--snapshot-count=1000"],
        });
        ClusterMember leader = cluster.Members[0];
        ByteString value = Filler.Value(1024);
        await MemberFill.RunAsync(leader, options.Sizes.JoinKeys, n => new() { Key = Filler.Key(n), Value = value });
        await Task.Delay(options.Sizes.Settling);
        long bytes = (await leader.StatusAsync()).DbSize;
        List<double> seconds = [];
        for (int round = 1; round <= options.Rounds; round++)
        {
            cluster.Network[leader.Name, $"m{round}"].Slow(roundTrip / 2, TimeSpan.Zero);
            cluster.Network[$"m{round}", leader.Name].Slow(roundTrip / 2, TimeSpan.Zero);
            long started = Stopwatch.GetTimestamp();
            ClusterMember learner = await cluster.AddAsync(kind, isLearner: true);
            seconds.Add(Stopwatch.GetElapsedTime(started).TotalSeconds);
            string transfer = learner.Process.Log.Messages("received and saved database snapshot")
                .Select(static line => line.GetProperty("download-took").ToString()).FirstOrDefault("no time");
            Console.Error.WriteLine(
                $"{program}: {bytes / 1e6:N0} MB over {roundTrip.TotalMilliseconds} ms in {seconds[^1]:0.0} s, "
                + $"of which the snapshot took {transfer}");
            await learner.StatusAsync();
            await cluster.RemoveAsync(learner);
            await cluster.DiscardAsync(learner);
        }

        return Spread.Of(seconds);
    }
}
