using Google.Protobuf;
using Netcd.Processes;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Simulation.Clients;
using Netcd.Simulation.Processes;
using Netcd.Simulation.Runs;
using Netcd.Simulation.Verification;
using Netcd.Simulation.Workloads;
using Netcd.Simulation.World;

namespace Netcd.Simulation.Endpoints;

/// <summary>
/// One run on a cluster that is already running. The cluster must be empty. A run that passes leaves it empty, and one
/// that fails leaves its keys for inspection.
/// </summary>
internal sealed class EndpointRun(EndpointOptions endpoints, RunOptions options)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private static readonly ByteString All = Client.Bytes("\0");

    private readonly RealTimeline _time = new();

    /// <exception cref="SetupException">The cluster is unsuitable, or the fault command failed.</exception>
    public RemoteResult Run()
    {
        RemoteMember[] members = endpoints.Connect();
        try
        {
            RemoteResult? result = null;
            _time.Run(async () => result = await PlayAsync(members));
            return result!;
        }
        catch (TimeoutException e)
        {
            throw new SetupException($"The cluster stopped responding between two runs: {e.Message}");
        }
        finally
        {
            Array.ForEach(members, static member => member.Channel.Dispose());
        }
    }

    private async Task<RemoteResult> PlayAsync(RemoteMember[] members)
    {
        ResponseHeader[] headers = await Task.WhenAll(members.Select(RequireEmptyAsync));
        if (headers.DistinctBy(static header => header.ClusterId).Count() > 1)
        {
            throw new SetupException("The endpoints belong to different clusters. List the members of one cluster.");
        }

        var draw = new Random(options.Seed);
        var target = new RemoteTarget(members, _time, options.Trace, headers.Max(static header => header.Revision));
        var stage = new Stage(target, new Random(draw.Next())) { CompactsAhead = 0 };
        await HideHistoryAsync(stage, members);
        var faults = new CommandFaults(target, endpoints.FaultCommand, draw);
        RemoteResult result = await new RemoteRun(target, stage)
            .RunAsync(options.Profile, options.Length ?? options.Profile.Length, faults);
        if (result.Violations.Count == 0)
        {
            await DeleteOwnKeysAsync(target.Truth, members[0]);
        }

        return result;
    }

    private static async Task<ResponseHeader> RequireEmptyAsync(RemoteMember member)
    {
        try
        {
            var count = new RangeRequest { Key = All, RangeEnd = All, CountOnly = true };
            RangeResponse keys = await member.CallAsync("KV/Range", count, RangeResponse.Parser);
            LeaseLeasesResponse leases =
                await member.CallAsync("Lease/LeaseLeases", new LeaseLeasesRequest(), LeaseLeasesResponse.Parser);
            return keys.Count == 0 && leases.Leases.Count == 0
                ? keys.Header
                : throw new SetupException(
                    $"The cluster at {member.Name} is not empty (keys: {keys.Count}, leases: {leases.Leases.Count}). "
                    + "The check deletes keys and compacts the history, so give it a cluster of its own.");
        }
        catch (RpcException e)
        {
            throw new SetupException(
                $"Cannot read from {member.Name}: {e.Status.Message}. Check the URL, the TLS options and the user, "
                + "who needs the root role.");
        }
    }

    /// <summary>Compacts the revisions before the run on every member, because the checkers do not know them.</summary>
    private static async Task HideHistoryAsync(Stage stage, RemoteMember[] members)
    {
        Client client = stage.NewClient("setup", pinned: false);
        var compaction = new CompactionRequest { Revision = stage.Compacted = stage.Target.Truth.Start };
        await Poll.UntilAsync("the first compaction", Patience, async () => await client.CompactAsync(compaction)
            is { Succeeded: true } or { Answer.Error: EtcdError.Compacted });
        foreach (RemoteMember member in members)
        {
            await Poll.UntilAsync($"a read from {member.Name}", Patience, async () =>
                await member.CallAsync("KV/Range", new RangeRequest { Key = All }, RangeResponse.Parser) is not null);
        }
    }

    private static async Task DeleteOwnKeysAsync(Truth truth, RemoteMember member)
    {
        foreach (string key in truth.Revisions.SelectMany(static r => r.Changes).Select(static c => c.Key).Distinct()
            .Where(truth.Holds).ToArray())
        {
            var delete = new DeleteRangeRequest { Key = Client.Bytes(key) };
            await Poll.UntilAsync($"the deletion of {key}", Patience, async () =>
                await member.CallAsync("KV/DeleteRange", delete, DeleteRangeResponse.Parser) is not null);
        }
    }
}
