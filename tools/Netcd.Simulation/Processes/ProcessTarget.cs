using Netcd.Processes;
using Netcd.Simulation.Verification;
using Netcd.Simulation.World;

namespace Netcd.Simulation.Processes;

/// <summary>A cluster of processes that the run has started. Members that were replaced keep their numbers.</summary>
internal sealed class ProcessTarget(ProcessCluster cluster, ITimeline time, TextWriter? trace)
    : RemoteTarget(cluster.Members.Select(Remote), time, trace, Truth.FirstRevision)
{
    private readonly List<ClusterMember> _members = [.. cluster.Members];
    private readonly HashSet<ClusterMember> _left = [];

    public ProcessCluster Cluster => cluster;

    public ClusterMember this[int member] => _members[member];

    public override bool HasLeft(int member) => _left.Contains(_members[member]);

    public override (string Name, int Incarnation) Describe(int member) =>
        (_members[member].Name, _members[member].Process.Runs);

    public override string Logs() => cluster.Logs();

    /// <summary>Records that a member has left for good.</summary>
    public void Leave(ClusterMember member) => _left.Add(member);

    /// <summary>Records that a member has joined.</summary>
    public void Join(ClusterMember member)
    {
        _members.Add(member);
        Members.Add(Remote(member));
    }

    private static RemoteMember Remote(ClusterMember member) => new(member.Name, member.Channel);
}
