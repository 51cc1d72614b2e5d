using Netcd.Core.Scheduling;

namespace Netcd.Simulation.Clients;

/// <summary>Describes simulated calls to a member's scheduler. A call is the name of its client.</summary>
internal sealed class SimCalls : ICallInspector
{
    private static readonly SimCalls Instance = new();

    /// <summary>Returns the origin of a client's requests. <c>a:1</c> names a connection of <c>a</c>.</summary>
    public static RequestOrigin OriginOf(string client) => new(Instance, client);

    public Flow FlowOf(object call) => new(((string)call).Split(':')[0], (string)call, "");

    public bool IsGone(object call) => false;

    public Task? WaitForReader(object call) => null;
}
