using Netcd.Simulation.Clients;
using Netcd.Simulation.Faults;
using Netcd.Simulation.Workloads;

namespace Netcd.Simulation.Runs;

/// <summary>Brings the clients of a profile onto the stage.</summary>
internal sealed class Cast(Profile profile, Stage stage)
{
    private const int Keys = 10;

    public void Begin()
    {
        double clockError = profile.Faults.Contains(FaultKind.ClockRate) ? 2 * FaultInjector.MaxClockError : 0;
        Add(profile.KvClients, i => new KvWorkload(stage, Caller("kv", pinned: i % 2 == 0), Keys).RunAsync());
        Add(profile.RegisterClients, i => new RegisterWorkload(stage, Caller("reg", pinned: false), i).RunAsync());
        Add(profile.KubernetesClients, i => new KubernetesWorkload(stage, stage.NewClient("k8s", pinned: i % 2 == 0)).RunAsync());
        Add(profile.LeaseClients, _ => new LeaseWorkload(stage, LeaseOwner(), clockError).RunAsync());
        Add(profile.LockClients, _ => new LockWorkload(stage, stage.NewClient("lock", pinned: false)).RunAsync());
        if (profile.Breadth is { } breadth)
        {
            Add(breadth.Clients, i =>
                new MixedWorkload(stage, Caller("mixed", pinned: i % 2 == 1), breadth).RunAsync());
            Add(stage is SimStage ? 0 : breadth.Candidates, _ =>
                new CandidateWorkload(stage, stage.NewClient("candidate", pinned: false)).RunAsync());
        }

        if (stage is SimStage simulated)
        {
            BeginInside(simulated);
        }

        Add(profile.WatchClients, Watch, waitsForEnd: true);
        if (stage is SimStage operated && profile.Voters is { } voters)
        {
            Add(1, _ => new MembershipWorkload(operated, operated.NewSimClient("operator"), voters)
            {
                ChangesSettings = profile.ChangesSettings,
            }.RunAsync());
        }

        if (profile.CompactionInterval > TimeSpan.Zero)
        {
            Add(1, _ => new CompactionWorkload(stage, stage.NewClient("compact", pinned: false), profile.CompactionInterval).RunAsync());
        }
    }

    private Task Watch(int number) => new WatchWorkload(stage, stage.NewClient("watch", pinned: number % 2 == 0), 3)
    {
        IsWide = profile.Breadth is not null,
    }.RunAsync();

    // An owner that waits long for a paused member loses its lease, and then cannot notice an early expiry.
    private Client LeaseOwner() =>
        profile.Breadth is null ? stage.NewClient("lease", pinned: false) : Caller("lease", pinned: false);

    private Client Caller(string kind, bool pinned)
    {
        Client client = stage.NewClient(kind, pinned);
        client.Timeout = profile.Patience;
        return client;
    }

    private void BeginInside(SimStage simulated)
    {
        Add(profile.AuthClients > 0 ? 1 : 0, _ => new AuthWorkload(simulated, simulated.NewSimClient("operator")).RunAsync());
        Add(profile.AuthClients, _ => new AuthUserWorkload(simulated, simulated.NewSimClient("user")).RunAsync());
        Add(profile.NewerMembers, _ => new NewerRequestsWorkload(simulated, simulated.NewSimClient("newer")).RunAsync());
        Add(profile.ReleaseOperators, _ => new ReleaseWorkload(simulated, simulated.NewSimClient("release")).RunAsync());
        Add(Math.Sign(profile.GreedyConnections), _ =>
            new GreedyWorkload(simulated, stage.NewClient("pacer", pinned: false), profile.GreedyConnections).RunAsync());
        var contenders = new ContenderWorkload(simulated);
        Add(profile.Contenders, _ => contenders.ContendAsync(simulated.NewSimClient("contender")));
        Add(Math.Sign(profile.Contenders), _ => contenders.InterfereAsync(simulated.NewSimClient("operator")));
        int v2Clients = simulated.Cluster.Settings.Releases.ServesV2 ? profile.V2Clients : 0;
        Add(v2Clients, _ => new V2WaitWorkload(simulated, simulated.NewSimClient("wait")).RunAsync());
        Add(v2Clients, i => new V2Workload(simulated, simulated.NewSimClient("v2"), i).RunAsync());
    }

    private void Add(int count, Func<int, Task> work, bool waitsForEnd = false)
    {
        for (int i = 0; i < count; i++)
        {
            int number = i;
            stage.Begin(() => work(number), waitsForEnd);
        }
    }
}
