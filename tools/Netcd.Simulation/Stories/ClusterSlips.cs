using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Recording;
using Netcd.Backup.Stores;
using Netcd.Core.Host;
using Netcd.Core.Membership;
using Netcd.Protocol.Rpc;
using Netcd.Simulation.Clients;
using Netcd.Simulation.Cluster;
using Netcd.Simulation.World;
using Netcd.Telemetry.Logging;

namespace Netcd.Simulation.Stories;

/// <summary>Slips that only other processes, or a backup, can reveal.</summary>
internal sealed class ClusterSlips(StoryCluster story)
{
    private SimCluster Cluster => story.Cluster;

    /// <summary>Makes the slip for a guard, and returns the machine to start.</summary>
    public SimMachine Make(string guard) => guard switch
    {
        "directory-in-use" => OpenTwice(),
        "lost-id" => LoseFirstMember(isAloneAgain: true),
        "stranger" => LoseFirstMember(isAloneAgain: false),
        "forgotten-force" => ForgetForce(),
        "separate-restore" => RestoreSeparately(restarts: true),
        "rival-restore" => RestoreSeparately(restarts: false),
        "removed-id" => ForceRemoved(),
        "already-bootstrapped" => Wipe(story.Form(3)[0], isNewCluster: true),
        "join-has-run" => Wipe(story.Form(3)[0], isNewCluster: false),
        "awaited-as-joiner" => BootstrapLearner(),
        "earlier-backup" => LoseVolumeBesideBackup(),
        "other-cluster" => ScaleSingleServer(),
        "join-member-list" => JoinUninvited(),
        "join-unconfirmed" => JoinBesideSilentMember(),
        "join-version" => JoinWithOldVersion(),
        "rejoin-refused" => RejoinAlone(),
        "running-original" => CopyRunningMember(),
        "first-start" => StartEmptyDuringOutage(),
        "other-bootstrap" => BootstrapAgain(),
        _ => throw new InvalidOperationException($"the guard {guard} has no slip"),
    };

    private static SimMachine Wipe(SimMachine machine, bool isNewCluster)
    {
        machine.Wipe(isNewCluster);
        return machine;
    }

    private SimMachine OpenTwice()
    {
        SimMachine machine = story.Form(1)[0];
        machine.Options = machine.Options with { DirectoryPatience = TimeSpan.FromSeconds(1) };
        var second = new SimWorld(Cluster.Schedule, machine.Disk);
        Task<EtcdMember>? opening = null;
        second.After(TimeSpan.Zero, () => opening = Cluster.OpenAsync(machine, second));
        story.Wait(() => opening?.Exception is not null, 10);
        return machine;
    }

    private SimMachine[] Grow(SimMachine first) =>
    [
        .. Enumerable.Range(0, 2).Select(_ =>
        {
            SimMachine added = story.Add(first);
            story.Serve(added);
            story.Write(added);
            return added;
        }),
    ];

    // Until the others call it, nothing can tell this member from a new single one.
    private SimMachine LoseFirstMember(bool isAloneAgain)
    {
        SimMachine first = story.Form(1)[0];
        SimMachine[] others = Grow(first);
        story.Stop([first, .. others]);
        Cluster.HasTwoBootstraps = true;
        story.Serve(Wipe(first, isNewCluster: true));
        Array.ForEach(others, static machine => machine.Start());
        if (isAloneAgain)
        {
            story.Wait(() => Cluster.Objections.Count > 0, 60);
            story.Stop([first, .. others]);
        }

        return first;
    }

    private SimMachine ForgetForce()
    {
        SimMachine first = story.Form(1)[0];
        story.Stop(first);
        first.Options = first.Options with { ForceNewCluster = true };
        story.Serve(first);
        Grow(first);
        story.Stop(first);
        return first;
    }

    private SimMachine RestoreSeparately(bool restarts)
    {
        SimMachine[] members = story.Form(3);
        story.Stop(members);
        byte[] database = members[0].Disk.ReadFile("/data/member/snap/db");
        Array.ForEach(members, machine => story.Restore(machine, database, StoryCluster.InitialClusterOf([machine])));
        story.Serve(members[0]);
        story.Write(members[0]);
        if (restarts)
        {
            members[1].Start();
            story.Wait(() => Cluster.Objections.Count > 0, 60);
            story.Stop(members);
        }

        return members[1];
    }

    // Only a leader is sure to learn of its own removal.
    private SimMachine ForceRemoved()
    {
        story.Form(3);
        SimMachine leader = Cluster.Leader!;
        story.Call(leader, member => Api.OperateAsync(member, new MemberRemoveRequest { ID = member.MemberId }));
        story.Stop(leader);
        leader.Options = leader.Options with { ForceNewCluster = true };
        return leader;
    }

    private SimMachine BootstrapLearner()
    {
        SimMachine[] members = story.Form(2);
        SimMachine added = story.Add(members[0], isLearner: true);
        string all = StoryCluster.InitialClusterOf([.. members, added]);
        added.Options = added.Options with { IsNewCluster = true, InitialCluster = all };
        return added;
    }

    private SimMachine LoseVolumeBesideBackup()
    {
        Cluster.Backups = new FolderStore(Cluster.BackupDisk, "/backup");
        SimMachine machine = story.Form(1)[0];
        var archive = new BackupArchive(Cluster.Backups, BackupKey.None);
        BackupRecorder recorder = SimRecorder.Of(machine, archive, new BackupSchedule(), NullLog.Instance);
        machine.Process!.After(TimeSpan.Zero, recorder.Start);
        StoryCluster.Require(story.Wait(() => Chain.AllIn(archive.Store).Any(), 60), "there is no backup");
        return Wipe(machine, isNewCluster: true);
    }

    private SimMachine ScaleSingleServer()
    {
        SimMachine[] members = [story.Form(1)[0], Cluster.LayOut(), Cluster.LayOut()];
        string all = StoryCluster.InitialClusterOf(members);
        foreach (SimMachine added in members[1..])
        {
            added.Options = added.Options with { IsNewCluster = true, InitialCluster = all };
        }

        members[1].Start();
        return members[2];
    }

    private SimMachine JoinUninvited()
    {
        story.Form(2);
        return Cluster.LayOut();
    }

    private SimMachine JoinBesideSilentMember()
    {
        SimMachine[] members = story.Form(2);
        SimMachine added = story.Add(members[0]);
        story.Stop(members[1]);
        return added;
    }

    private SimMachine JoinWithOldVersion()
    {
        SimMachine added = story.Add(story.Form(2)[0]);
        added.Options = added.Options with { Release = EtcdRelease.V35 };
        return added;
    }

    private SimMachine RejoinAlone()
    {
        SimMachine machine = Wipe(story.Form(3)[0], isNewCluster: true);
        machine.Options = machine.Options with { AutoRejoin = true };
        return machine;
    }

    private SimMachine CopyRunningMember()
    {
        (SimMachine original, SimMachine copy) = (story.Form(3)[0], Cluster.LayOut());
        copy.Disk.ReplaceWith(original.Disk.Clone());
        copy.Options = original.Options with { PeerUrls = copy.Options.PeerUrls, ClientUrls = copy.Options.ClientUrls };
        return copy;
    }

    private SimMachine StartEmptyDuringOutage()
    {
        SimMachine[] members = story.Form(3);
        story.Stop(members);
        Wipe(members[0], isNewCluster: true).Start();
        story.Pass(5);
        story.Serve(members[1..]);
        return members[0];
    }

    // The old member has the longer log and the higher term, with which it would overwrite the new cluster's log.
    private SimMachine BootstrapAgain()
    {
        SimMachine[] members = story.Form(3);
        for (int restarts = 0; restarts < 3; restarts++)
        {
            story.Stop(members);
            story.Serve(members);
        }

        story.Write(members[0]);
        story.Stop(members);
        story.Excuse();
        Cluster.HasTwoBootstraps = true;
        story.Serve([.. members[1..].Select(static machine => Wipe(machine, isNewCluster: true))]);
        story.Write(members[1]);
        members[0].Options = members[0].Options with { InitialCorruptCheck = false };
        return members[0];
    }
}
