using Netcd.Simulation.Clients;
using Netcd.Simulation.Runs;
using Netcd.Simulation.Verification;
using Netcd.Simulation.World;

namespace Netcd.Simulation.Processes;

/// <summary>A cluster that clients reach over gRPC.</summary>
internal class RemoteTarget : ITarget
{
    private readonly List<string> _faults = [];

    /// <param name="members">Its members.</param>
    /// <param name="time">The time of the run.</param>
    /// <param name="trace">Receives the event log.</param>
    /// <param name="start">Its current revision, at which it has no keys.</param>
    public RemoteTarget(IEnumerable<RemoteMember> members, ITimeline time, TextWriter? trace, long start)
    {
        Members = [.. members];
        Time = time;
        Trace = new Trace(time, trace);
        Violations = new Violations(time, Trace);
        Truth = new Truth(time, Violations) { Start = start };
    }

    /// <summary>All members, including those that have left.</summary>
    public List<RemoteMember> Members { get; }

    public ITimeline Time { get; }

    public Trace Trace { get; }

    public Violations Violations { get; }

    public Truth Truth { get; }

    public int Count => Members.Count;

    /// <summary>The faults that have happened, with their times.</summary>
    public IReadOnlyList<string> Faults => _faults;

    /// <summary>The members that have not left.</summary>
    public IEnumerable<int> Present => Enumerable.Range(0, Count).Where(i => !HasLeft(i));

    public virtual bool HasLeft(int member) => false;

    public virtual (string Name, int Incarnation) Describe(int member) =>
        (Members[member].Name, Operation.UnknownIncarnation);

    /// <summary>Returns the end of the members' logs, if they are available.</summary>
    public virtual string Logs() => "";

    public IConnection Connect(Random random) => new ProcessConnection(this);

    /// <summary>Runs a fault, and records when it began and ended.</summary>
    public async Task StrikeAsync(string description, Func<Task> fault)
    {
        int index = _faults.Count;
        _faults.Add($"{description} from {TimeSpan.FromTicks(Time.Now).TotalSeconds:F3}s");
        Trace.Line("fault", description);
        await fault();
        _faults[index] += $" to {TimeSpan.FromTicks(Time.Now).TotalSeconds:F3}s";
    }
}
