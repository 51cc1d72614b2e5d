using Netcd.Core.Bootstrap;
using Netcd.Core.Host;
using Netcd.Core.Membership;
using Netcd.Simulation.World;
using Netcd.Storage.Wal;

namespace Netcd.Simulation.Cluster;

/// <content>Decides whether an injected fault explains why a member stopped or refused to start.</content>
internal sealed partial class SimMachine
{
    private async Task WatchFaultAsync(EtcdMember member, SimWorld process)
    {
        Exception reason = await member.Faulted;
        bool hadDiskFault = Faults.WereInjected;
        if (Member != member || process.IsKilled || Disk.IsOff)
        {
            return;
        }

        Ended(process, Disk.Kill, $"faulted: {reason.Message}");
        if (IsDamaged)
        {
            Retire("it noticed that its files are damaged");
            return;
        }

        if (_cluster.Settings.MayFork)
        {
            _cluster.Advised?.Invoke(this, reason.Message, null);
        }
        else if (reason is IncompatibleClusterException)
        {
            IsTooOld = true;
            _cluster.Releases.OnIncompatible(this, member.Membership.Release.Line, reason.Message);
        }
        else if ((!hadDiskFault || reason is not IOException) && !(_isWiped && reason is BootstrapException)
            && !(reason is MemberRestartException restart && IsExplained(restart.Reason)))
        {
            _cluster.Violations.Add("member faulted", $"{Name}: {reason}");
        }

        StartLater(RestartPause);
    }

    private bool IsExplained(RestartReason reason) => reason switch
    {
        RestartReason.Repair => MustHeal || LostFilesBefore,
        RestartReason.Takeover or RestartReason.RejoinAfterTakeover => _cluster.Settings.HasTwoSites,
        _ => false,
    };

    private void RefusedToStart(SimWorld process, Exception reason)
    {
        // Whoever joins has to reach a member, and the members must not change meanwhile.
        bool isExpected = (reason is IOException && Faults.WereInjected)
            || (reason is BootstrapException && (IsJoining || _isWiped))
            || (MustHeal && reason is MemberRestartException or BootstrapException or Storage.Wal.WalException);
        Ended(process, Disk.Kill, $"refuses to start: {reason.Message}");
        if (Lost is { } lost && !(reason is IOException && Faults.WereInjected))
        {
            Lost = null;
            if (lost.JudgeRefusal(this, reason) is { } wrong)
            {
                _cluster.Violations.Add("restart on lost files", $"{Name}: {wrong}");
            }

            StartLater(RestartPause);
            return;
        }

        if (IsDamaged)
        {
            Retire("its files are damaged");
            return;
        }

        if (reason is BootstrapException && MustHeal && new Markers(Disk, "/data").DamagedFile is { } damaged)
        {
            // A damaged marker is the one damage that needs an operator, who follows the message.
            Disk.Delete(damaged);
            Disk.SyncDirectory("/data/member");
        }
        else if (reason is BootstrapException && MustHeal && !WriteAheadLog.Exists(Disk, "/data/member/wal"))
        {
            // The cluster may have risen while this member was removed, as after a wipe.
            Options = Options with { Release = null };
        }
        else if (reason is IncompatibleClusterException && Options.Release is { } release)
        {
            IsTooOld = true;
            _cluster.Releases.OnIncompatible(this, release.Line, reason.Message);
        }
        else if (_cluster.Settings.MayFork)
        {
            _cluster.Advised?.Invoke(this, reason.Message, null);
        }
        else if (!isExpected)
        {
            _cluster.Violations.Add("restart", $"{Name} refuses to start: {reason}");
            Retire("it does not start");
            return;
        }

        StartLater(RestartPause);
    }
}
