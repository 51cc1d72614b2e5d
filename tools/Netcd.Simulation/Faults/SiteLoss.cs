using Netcd.Core.Membership;
using Netcd.Simulation.Cluster;

namespace Netcd.Simulation.Faults;

/// <summary>
/// Loses half of the members while a survivor lags, and plays the operator who lets the others take over. The survivors
/// crash meanwhile, and the lost members may return before the takeover is complete.
/// </summary>
internal sealed class SiteLoss
{
    private const string Record = "/data/member/takeover";

    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(50);

    private readonly SimCluster _cluster;
    private readonly Random _random;
    private readonly SimMachine[] _survivors;
    private readonly SimMachine[] _lost;
    private readonly bool _returnsEarly;
    private ulong[] _lostIds = [];
    private int _crashes;

    public SiteLoss(SimCluster cluster, Random random)
    {
        (_cluster, _random) = (cluster, random);
        SimMachine[] machines = [.. cluster.Machines];
        random.Shuffle(machines);
        (_survivors, _lost) = (machines[..(machines.Length / 2)], machines[(machines.Length / 2)..]);
        (_returnsEarly, _crashes) = (random.Next(2) == 0, random.Next(6));
    }

    /// <summary>Whether all survivors serve clients, and have removed the lost members.</summary>
    public bool IsTakenOver => _lostIds.Length > 0 && _survivors.All(machine =>
        machine.IsServing && _lostIds.All(machine.Member!.Membership.View.IsRemoved));

    /// <summary>Changes the settings of a run. One etcd version keeps the returning members acceptable.</summary>
    public static ClusterSettings Suitable(ClusterSettings settings) =>
        settings with { HasTwoSites = true, Heals = true, Releases = ReleaseMix.Own };

    /// <summary>Schedules the faults.</summary>
    public void Begin() => After(3, () =>
    {
        Cut([_survivors[0]], _random.Next(3) == 0 ? [] : [.. _cluster.Machines.Except([_survivors[0]])]);
        After(1, LoseSite);
    });

    private void LoseSite()
    {
        _cluster.Trace.Line("fault", $"the site of {string.Join(", ", _lost.Select(static m => m.Name))} is lost");
        _lostIds = [.. _lost.Select(static machine => machine.MemberId!.Value)];
        _cluster.Network.Heal();
        Cut(_survivors, _lost);
        if (_random.Next(2) == 0)
        {
            Array.ForEach(_lost, static machine => machine.Kill(losePower: true));
        }

        // If the survivors stayed connected, a leader among them would update the one that lags.
        Cut(_survivors, _survivors);
        foreach (SimMachine survivor in _survivors)
        {
            After(3, () => Restart(survivor, MemberIds.ToList(_lostIds)));
        }

        _cluster.Schedule.Add(TimeSpan.FromSeconds(3), () => Cut(_survivors, _survivors, isCut: false));
        Disturb();
    }

    private void Disturb() => _cluster.Schedule.Add(Step, () =>
    {
        SimMachine victim = _survivors[_random.Next(_survivors.Length)];
        bool isFenced = !victim.Disk.IsOff && victim.Disk.FileExists(Record);
        if (_crashes > 0 && victim.Options.TakeOverFrom.Length > 0 && _random.Next(isFenced ? 3 : 30) == 0)
        {
            _crashes--;
            victim.Disk.CrashAtEffect = victim.Disk.Effects + 1 + _random.Next(20);
        }

        if (isFenced && _random.Next(10) == 0 && victim.Options.TakeOverFrom.Length > 0)
        {
            // From here on, the takeover must not depend on the flag.
            Restart(victim, "");
        }

        if (isFenced && _returnsEarly)
        {
            Cut(_survivors, _lost, isCut: false);
            Array.ForEach(_lost, static machine => machine.Start());
        }

        if (!IsTakenOver && !_cluster.IsHealed)
        {
            Disturb();
        }
    });

    private void Restart(SimMachine machine, string takeOverFrom)
    {
        machine.Kill(losePower: _random.Next(2) == 0);
        machine.Options = machine.Options with { TakeOverFrom = takeOverFrom };
        machine.StartLater(Step);
    }

    private void Cut(SimMachine[] some, SimMachine[] others, bool isCut = true)
    {
        foreach ((SimMachine one, SimMachine other) in some.SelectMany(a => others.Select(b => (a, b))))
        {
            if (one != other)
            {
                _cluster.Network[one, other].IsCut = _cluster.Network[other, one].IsCut = isCut;
            }
        }
    }

    private void After(int maxSeconds, Action action) =>
        _cluster.Schedule.Add(TimeSpan.FromSeconds(maxSeconds * _random.NextDouble()), action);
}
