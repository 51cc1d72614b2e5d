using Netcd.Processes;
using Netcd.Simulation.Faults;

namespace Netcd.Simulation.Processes;

/// <summary>
/// Carries out a plan on real processes. What happens to processes and what happens to the network are two lanes: one fault at a time in
/// each, the next one begins when the one before has ended and its time has come.
/// </summary>
internal sealed class ProcessFaults(
    ProcessTarget target, IReadOnlyList<Fault> plan, IReadOnlyList<SmallDisk> disks, Random random) : IRemoteFaults
{
    private readonly TaskCompletionSource _stopped = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly HashSet<ClusterMember> _exited = [];
    private ClusterMember? _struck;

    private ProcessCluster Cluster => target.Cluster;

    public Task RunAsync() => Task.WhenAll(
        LaneAsync([.. plan.Where(static f => IsNetwork(f.Kind))]),
        LaneAsync([.. plan.Where(static f => !IsNetwork(f.Kind))]));

    public void Stop() => _stopped.TrySetResult();

    public async Task NoticeExitsAsync()
    {
        // A member may exit shortly after its disk has space again, and a later fault then restarts it.
        if (disks.Count > 0 && !_stopped.Task.IsCompleted)
        {
            return;
        }

        foreach (ClusterMember member in target.Present.Select(i => target[i]).ToArray())
        {
            if (member != _struck && !member.IsRunning && _exited.Add(member))
            {
                // Waiting for the exit status also drains the pipe of its log.
                ServerLog log = member.Process.Log;
                int status = await member.Process.ExitAsync();
                string? cause = log.Lines.FirstOrDefault(static line =>
                    line.Contains("\"level\":\"fatal\"", StringComparison.Ordinal)
                    || line.StartsWith("panic: ", StringComparison.Ordinal));
                target.Violations.Add(
                    "member faulted",
                    $"{member} has exited with status {status}: "
                    + $"{cause?.Split(",\"stacktrace\"")[0] ?? log.Tail()}");
            }
        }
    }

    private static bool IsNetwork(FaultKind kind) =>
        kind is FaultKind.Isolate or FaultKind.Mute or FaultKind.Deafen or FaultKind.SlowNetwork or FaultKind.Reset;

    private async Task LaneAsync(IReadOnlyList<Fault> lane)
    {
        long start = target.Time.Now;
        TimeSpan previous = TimeSpan.Zero;
        foreach (Fault fault in lane)
        {
            // Faults that are behind schedule still leave the clients some time in between.
            long wait = Math.Max(start + fault.At.Ticks - target.Time.Now, (fault.At - previous).Ticks / 2);
            previous = fault.At;
            await Task.WhenAny(Task.Delay(TimeSpan.FromTicks(wait)), _stopped.Task);
            int? leader = await LeaderAsync();
            await NoticeExitsAsync();
            if (_stopped.Task.IsCompleted || _exited.Count > 0)
            {
                return;
            }

            int[] present = [.. target.Present];
            int number = (fault.Target < 0 ? leader : null) ?? present[Math.Max(fault.Target, 0) % present.Length];
            ClusterMember member = target[number];
            await target.StrikeAsync(
                $"{fault.Kind} of {member.Name}{(number == leader ? " (the leader)" : "")}",
                () => IsNetwork(fault.Kind) ? StrikeNetworkAsync(fault, member) : StrikeAsync(fault, member));
        }
    }

    private async Task<int?> LeaderAsync()
    {
        foreach (int i in target.Present.ToArray())
        {
            try
            {
                Protocol.Rpc.StatusResponse status = await target[i].StatusAsync(TimeSpan.FromMilliseconds(300));
                if (status.Leader == status.Header.MemberId)
                {
                    return i;
                }
            }
            catch (Exception e) when (e is Netcd.Rpc.RpcException or ObjectDisposedException)
            {
                // One that does not answer is not the leader we look for.
            }
        }

        return null;
    }

    private async Task StrikeAsync(Fault fault, ClusterMember member)
    {
        _struck = member;
        switch (fault.Kind)
        {
            case FaultKind.Stop:
                await member.Process.TerminateAsync();
                await RestartAsync(fault, member);
                break;
            case FaultKind.Pause:
                member.Process.Pause();
                await Task.Delay(fault.Duration * 2);
                if (member.IsRunning)
                {
                    member.Process.Resume();
                }

                break;
            case FaultKind.FullDisk:
                await FillAsync(fault, member);
                break;
            case FaultKind.Replace:
                await ReplaceAsync(member);
                break;
            default:
                await member.Process.KillAsync();
                await RestartAsync(fault, member);
                break;
        }

        _struck = null;
    }

    private async Task RestartAsync(Fault fault, ClusterMember member)
    {
        // Nothing happens while the only member is down, and a restart would wait in vain for members that have exited.
        await Task.Delay(target.Count == 1 ? TimeSpan.Zero : fault.Duration);
        if (_exited.Count > 0)
        {
            _exited.Add(member);
            return;
        }

        await Task.Run(() => member.RestartAsync());
    }

    private async Task StrikeNetworkAsync(Fault fault, ClusterMember member)
    {
        foreach (ClusterMember other in Cluster.Members.Where(m => m != member))
        {
            if (fault.Kind is FaultKind.Isolate or FaultKind.Mute)
            {
                Cluster.Network[member.Name, other.Name].Cut();
            }

            if (fault.Kind is FaultKind.Isolate or FaultKind.Deafen)
            {
                Cluster.Network[other.Name, member.Name].Cut();
            }
        }

        if (fault.Kind == FaultKind.SlowNetwork)
        {
            Cluster.Network.SlowAll(TimeSpan.FromMilliseconds(100 * fault.Amount), TimeSpan.FromMilliseconds(50));
        }

        if (fault.Kind == FaultKind.Reset)
        {
            Cluster.Network.BreakAll();
        }

        await Task.Delay(fault.Duration * 2);
        Cluster.Network.Heal();
    }

    /// <summary>Either the member ends by itself or it gets by; then it is started again with space.</summary>
    private async Task FillAsync(Fault fault, ClusterMember member)
    {
        SmallDisk disk = disks[Enumerable.Range(0, target.Count).First(i => target[i] == member)];
        disk.Fill();
        await Task.Delay(fault.Duration * 2);
        disk.Free();
        if (!member.IsRunning || random.Next(2) == 0)
        {
            await Task.Run(() => member.RestartAsync());
        }
    }

    private async Task ReplaceAsync(ClusterMember member)
    {
        await member.RememberAsync(Cluster.Running.First(m => m != member));
        target.Leave(member);
        await Cluster.RemoveAsync(member);
        await Cluster.DiscardAsync(member);
        target.Join(await Task.Run(() => Cluster.AddAsync(member.Kind)));
    }
}
