using Netcd.Core.Host;
using Netcd.Core.Runtime.World;
using Netcd.Simulation.World;
using Netcd.Storage;
using Netcd.Storage.Disk.Memory;

namespace Netcd.Simulation.Cluster;

/// <content>Stops a member in order, and checks that nothing of it continues.</content>
internal sealed partial class SimMachine
{
    // An embedding program outlives its member, so the process stays for a moment to show what the member left behind.
    private static readonly TimeSpan Linger = TimeSpan.FromMilliseconds(200);

    private SimWorld? _stopped;

    /// <summary>
    /// Stops the member in order, ends the process and starts it again after a while. A paused process does so when it
    /// resumes.
    /// </summary>
    /// <param name="pause">How long it stays down.</param>
    /// <param name="whileDown">Gets the last applied index, if the member served and its files are whole.</param>
    public void Restart(TimeSpan pause, Action<ulong>? whileDown = null)
    {
        SimWorld? process = Process;
        process?.After(TimeSpan.Zero, () => _ = RestartAsync(process, pause, whileDown));
    }

    private async Task RestartAsync(SimWorld process, TimeSpan pause, Action<ulong>? whileDown)
    {
        ulong? applied = IsServing && !Faults.WereInjected ? Member?.AppliedIndex.Value : null;
        try
        {
            if (Member is { } member)
            {
                applied = TryStop(member, process) ? applied : null;
                TimeSpan linger = pause < Linger ? pause : Linger;
                pause -= linger;
                await (Disk.IsOff ? Task.CompletedTask : LingerAsync(member, process, linger));
            }

            bool isWhole = applied is not null && !Disk.IsOff && Process == process && !Faults.NeedsReboot;
            Ended(process, Disk.Kill, "stopped in order");
            if (isWhole)
            {
                whileDown?.Invoke(applied!.Value);
            }

            StartLater(pause);
        }
        catch (Exception e)
        {
            _cluster.Violations.Add("orderly stop", $"{Name}: {e}");
        }
    }

    private bool TryStop(EtcdMember member, SimWorld process)
    {
        try
        {
            member.Stop();
            return true;
        }
        catch (IOException e)
        {
            // The last commit may need a damaged page, in which case the stop is right to fail.
            if (!(MustHeal && e is InvalidDatabaseException) && !process.SimulatedDisk.IsOff && !Faults.WereInjected)
            {
                _cluster.Violations.Add("orderly stop", $"{Name}: {e}");
            }

            return false;
        }
    }

    /// <summary>Waits for the tasks as a real stop does, which a simulated thread cannot do by blocking.</summary>
    private async Task LingerAsync(EtcdMember member, SimWorld process, TimeSpan linger)
    {
        Disconnect();

        // A paused process can use up the first limit without running.
        Task idle = member.Tasks.WhenIdle();
        if (!idle.IsCompleted && !await idle.WaitAtMostAsync(Linger, process.Clock)
            && !await idle.WaitAtMostAsync(Linger, process.Clock))
        {
            _cluster.Violations.Add("orderly stop", $"{Name} still runs {string.Join(", ", member.Tasks.Running)}");
        }

        _stopped = process;
        await Task.Delay(linger, process.Clock);
    }

    private DiskFault OnDiskOperation(DiskOperation operation)
    {
        if (_stopped is { IsKilled: false } process && SynchronizationContext.Current == process.Context)
        {
            _cluster.Violations.Add(
                "orderly stop", $"{Name} uses its disk after the stop: {operation.Kind} {operation.Path}");
        }

        return Faults.Decide(operation);
    }
}
