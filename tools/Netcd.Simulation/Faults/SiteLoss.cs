using Netcd.Core.Bootstrap;
using Netcd.Core.State.Membership;
using Netcd.Simulation.Cluster;

namespace Netcd.Simulation.Faults;

/// <summary>
/// Loses half of the members while a survivor lags, and plays the operator who lets the others take over. The survivors
/// crash meanwhile, the flags may stay in place, and the lost members may return at any step. If that ends the
/// takeover, a later outage must not revive it.
/// </summary>
internal sealed class SiteLoss
{
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(50);

    private readonly SimCluster _cluster;
    private readonly Random _random;
    private readonly SimMachine[] _survivors;
    private readonly SimMachine[] _lost;
    private readonly bool _keepsFlags;
    private readonly ReturnStep _returnStep;
    private bool _hasReturned;
    private ulong[] _lostIds = [];
    private int _crashes;
    private int _restarts;

    public SiteLoss(SimCluster cluster, Random random)
    {
        (_cluster, _random) = (cluster, random);
        SimMachine[] machines = [.. cluster.Machines];
        random.Shuffle(machines);
        (_survivors, _lost) = (machines[..(machines.Length / 2)], machines[(machines.Length / 2)..]);
        (_keepsFlags, _returnStep, _crashes) = (random.Next(3) > 0, (ReturnStep)random.Next(6), random.Next(6));
    }

    private enum ReturnStep
    {
        BeforeRestarts,
        AfterFirstRestart,
        AfterFirstFence,
        AfterAllFences,
        AfterWin,
        AfterTakeover,
    }

    /// <summary>Whether the takeover is complete, or has stayed refused through a second outage.</summary>
    public bool IsOver { get; private set; }

    /// <summary>Whether all survivors serve clients, and have removed the lost members.</summary>
    private bool IsTakenOver => _survivors.All(machine => machine.IsServing && HasRemovedLost(machine));

    private bool IsReturnDue => _returnStep switch
    {
        ReturnStep.BeforeRestarts => true,
        ReturnStep.AfterFirstRestart => _restarts > 0,
        ReturnStep.AfterFirstFence => _survivors.Any(IsFenced),
        ReturnStep.AfterAllFences => _survivors.All(IsFenced),
        ReturnStep.AfterWin => _survivors.Any(HasRemovedLost),
        _ => false,
    };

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
            After(3, () =>
            {
                _restarts++;
                Restart(survivor, MemberIds.ToList(_lostIds));
            });
        }

        _cluster.Schedule.Add(TimeSpan.FromSeconds(3), () => Cut(_survivors, _survivors, isCut: false));
        Disturb();
    }

    private void Disturb() => _cluster.Schedule.Add(Step, () =>
    {
        SimMachine victim = _survivors[_random.Next(_survivors.Length)];
        bool isFenced = IsFenced(victim);
        if (_crashes > 0 && victim.Options.TakeOverFrom.Length > 0 && _random.Next(isFenced ? 3 : 30) == 0)
        {
            _crashes--;
            victim.Disk.CrashAtEffect = victim.Disk.Effects + 1 + _random.Next(20);
        }

        if (isFenced && !_keepsFlags && _random.Next(10) == 0 && victim.Options.TakeOverFrom.Length > 0)
        {
            // From here on, the takeover must not depend on the flag.
            Restart(victim, "");
        }

        if (!_hasReturned && IsReturnDue && _random.Next(4) == 0)
        {
            _cluster.Trace.Line("fault", "the lost site returns");
            _hasReturned = true;
            Cut(_survivors, _lost, isCut: false);
            Array.ForEach(_lost, static machine => machine.Start());
        }

        IsOver = IsTakenOver;
        if (_restarts == _survivors.Length && _survivors.All(static machine => machine.IsServing && !IsFenced(machine)))
        {
            LoseSiteAgain();
        }
        else if (!IsOver && !_cluster.IsHealed)
        {
            Disturb();
        }
    });

    /// <summary>Breaks the link again, while the service manager restarts the members with their old flags.</summary>
    private void LoseSiteAgain()
    {
        _cluster.Trace.Line("fault", "the link between the sites breaks after the takeover was refused");
        Cut(_survivors, _lost);
        Array.ForEach(_survivors, machine => Restart(machine, machine.Options.TakeOverFrom));
        _cluster.Schedule.Add(_cluster.Settings.RequestLimit, () =>
        {
            if (_survivors.FirstOrDefault(IsFenced) is { } machine)
            {
                _cluster.Violations.Add("refused takeover", $"{machine.Name} has begun it again without an operator");
            }

            Cut(_survivors, _lost, isCut: false);
            IsOver = true;
        });
    }

    private static bool IsFenced(SimMachine machine) =>
        !machine.Disk.IsOff && new Markers(machine.Disk.Clone(), "/data").Has(Marker.Takeover);

    private bool HasRemovedLost(SimMachine machine) =>
        machine.Member is { } member && _lostIds.All(member.Membership.View.IsRemoved);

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
