using Netcd.Processes;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Simulation.Clients;
using Netcd.Simulation.Runs;
using Netcd.Simulation.Verification;
using Netcd.Simulation.Workloads;

namespace Netcd.Simulation.Processes;

/// <summary>Lets clients work on real members during faults, and then checks the history.</summary>
internal sealed class RemoteRun(RemoteTarget target, Stage stage)
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(50);

    private readonly List<TruthRecorder> _recorders = [];
    private bool _isOver;

    /// <summary>Members that have diverged or exited will never settle on one history.</summary>
    private bool CannotSettle =>
        target.Violations.All.Any(static v => v.Promise is "equal state" or "revision gap" or "member faulted");

    /// <summary>Runs for the given time, unless members diverge or exit before.</summary>
    public async Task<RemoteResult> RunAsync(Profile profile, TimeSpan length, IRemoteFaults faults)
    {
        try
        {
            await WorkAsync(profile, length, faults);
            if (!CannotSettle)
            {
                await SettleAsync(faults);
                Judgement.Run(stage);
            }
        }
        catch (Exception e) when (e is TimeoutException or IOException or InvalidDataException or RpcException)
        {
            await faults.NoticeExitsAsync();
            if (!CannotSettle)
            {
                target.Violations.Add("liveness", $"{e.Message}\n{target.Logs()}");
            }
        }

        _isOver = stage.IsOver = true;
        return new RemoteResult(
            [.. target.Violations.All.Select(violation => Evidence.Explain(violation, stage.Record))],
            target.Faults,
            stage.Record.Count(static o => o.Succeeded));
    }

    private async Task WorkAsync(Profile profile, TimeSpan length, IRemoteFaults faults)
    {
        RecordNewMembers();
        new Cast(profile, stage).Begin();
        Task striking = faults.RunAsync();
        for (long end = target.Time.Now + length.Ticks; target.Time.Now < end && !striking.IsFaulted;)
        {
            await Task.Delay(Look);
            RecordNewMembers();
            await faults.NoticeExitsAsync();
            end = CannotSettle ? 0 : end;
        }

        faults.Stop();
        await striking;
        RecordNewMembers();
    }

    private void RecordNewMembers()
    {
        while (_recorders.Count < target.Count)
        {
            var recorder = new TruthRecorder(target, _recorders.Count);
            _recorders.Add(recorder);
            stage.Begin(() => recorder.RunAsync(() => _isOver || stage.FinalRevision > 0), waitsForEnd: true);
        }
    }

    private async Task SettleAsync(IRemoteFaults faults)
    {
        stage.IsOver = true;
        await WaitAsync("responses to all clients", () => stage.Working == 0);
        foreach (int member in target.Present)
        {
            var client = new Client(target, $"last{member}", new Random(member), stage.Record, member);
            await UntilAsync($"a write through {target.Members[member].Name}", async () =>
                (await client.PutAsync(new() { Key = Client.Bytes("last"), Value = Client.Bytes(stage.NewValue()) }))
                .Succeeded);
            await UntilAsync($"a read through {target.Members[member].Name}", async () =>
                (await client.RangeAsync(new() { Key = Client.Bytes("\0"), RangeEnd = Client.Bytes("\0") })).Succeeded);

            // A later expiry would show watchers a deletion after the end of the recorded history.
            await UntilAsync("the expiry of all leases", async () => await target.Members[member].CallAsync(
                "Lease/LeaseLeases", new LeaseLeasesRequest(), LeaseLeasesResponse.Parser) is { Leases.Count: 0 });
        }

        long revision = 0;
        await UntilAsync("equal revisions", async () => (revision = await CompareHashesAsync()) > 0);
        await WaitAsync("the members' history", () => _recorders.TrueForAll(r => r.Seen >= revision || r.HasEnded));
        await WaitAsync("the deletion of leased keys", () => !LeaseCheck.Alive(target.Truth, stage.Leases).Any());
        stage.FinalRevision = revision;
        await WaitAsync("watchers at the end of the history", () => stage.Running == 0);

        Task WaitAsync(string what, Func<bool> condition) => UntilAsync(what, () => Task.FromResult(condition()));

        Task UntilAsync(string what, Func<Task<bool>> probe) => Poll.UntilAsync(what, Patience, async () =>
        {
            await faults.NoticeExitsAsync();
            return CannotSettle ? throw new InvalidDataException("the cluster cannot settle") : await probe();
        });
    }

    /// <returns>The revision of all members, or 0 if they are not yet at the same one.</returns>
    private async Task<long> CompareHashesAsync()
    {
        RemoteMember[] members = [.. target.Present.Select(i => target.Members[i])];

        // The revision of a linearizable read also covers a lease whose keys are just being deleted.
        var read = new RangeRequest { Key = Client.Bytes("last") };
        long revision = (await members[0].CallAsync("KV/Range", read, RangeResponse.Parser)).Header.Revision;
        HashKVResponse[] hashes = await Task.WhenAll(members.Select(static member =>
            member.CallAsync("Maintenance/HashKV", new HashKVRequest(), HashKVResponse.Parser)));
        if (hashes.Any(h => h.Header.Revision != revision || h.CompactRevision != hashes[0].CompactRevision))
        {
            return 0;
        }

        if (hashes.Any(h => h.Hash != hashes[0].Hash))
        {
            IEnumerable<string> each = members.Zip(hashes, static (member, hash) => $"{member.Name} {hash.Hash}");
            target.Violations.Add(
                "equal state",
                $"after the compaction at revision {hashes[0].CompactRevision}, the hashes are "
                + string.Join(", ", each));
        }

        return revision;
    }
}
