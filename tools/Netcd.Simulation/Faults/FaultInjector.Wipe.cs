using Netcd.Simulation.Cluster;

namespace Netcd.Simulation.Faults;

/// <content><see cref="FaultKind.WipeInOutage"/>.</content>
internal sealed partial class FaultInjector
{
    private bool _isWiping;

    /// <summary>
    /// A minority misses some writes. Then everything stops, and one member that has those writes loses its disk. It
    /// and the minority return first, in any order. If the wiped member voted, they would be a quorum without the
    /// writes.
    /// </summary>
    private void WipeInOutage(Fault fault, SimMachine victim)
    {
        if (_isWiping || !cluster.AllHaveVotes())
        {
            return;
        }

        _isWiping = true;
        SimMachine[] others = [.. cluster.Machines.Where(m => m != victim).OrderBy(_ => random.Next())];
        SimMachine[] minority = others[..(others.Length / 2)];
        Array.ForEach(minority, static machine => machine.Kill(losePower: false));
        TimeSpan election = cluster.Settings.ElectionTimeout;
        LaterUnlessHealed(fault.Duration + (2 * election * random.NextDouble()), () =>
        {
            _isWiping = false;
            victim.Wipe(isNewCluster: random.Next(4) != 0);
            foreach (SimMachine machine in others)
            {
                machine.Kill(losePower: random.Next(2) == 0);
                machine.StartLater(election * ((minority.Contains(machine) ? 0 : 6) + (2 * random.NextDouble())));
            }

            victim.StartLater(election * random.NextDouble());
            for (int restarts = random.Next(4); restarts > 0; restarts--)
            {
                LaterUnlessHealed(6 * election * random.NextDouble(), () =>
                {
                    victim.Kill(losePower: random.Next(2) == 0);
                    victim.StartLater(election * (0.2 * random.NextDouble()));
                });
            }
        });
    }

    private void LaterUnlessHealed(TimeSpan delay, Action action) => Schedule.Add(delay, () =>
    {
        if (!_isOver)
        {
            action();
        }
    });
}
