using Netcd.Protocol.Errors;

namespace Netcd.Core.Runtime.Lifecycle;

/// <summary>
/// What a member does for its clients at present. This one decision governs connections, calls, open watches, logins
/// and <c>/readyz</c>. A member that refuses anything has a fault of its own, and looks dead to other people's clients.
/// A missing leader is no such fault, because the other members may have none either.
/// </summary>
/// <param name="Calls">The calls that the member serves. While it starts, they wait until it is ready.</param>
/// <param name="Refusal">Why it refuses the other calls, or null if it refuses none.</param>
internal readonly record struct ClientService(ClientCalls Calls, string? Refusal)
{
    /// <summary>
    /// Whether the gRPC connections of netcd's clients are closed too. They must stay open while the member has
    /// something that an operator may need to fetch from it.
    /// </summary>
    public bool ClosesConnections { get; private init; }

    /// <summary>
    /// Whether the member is about to stop. Its connections then stay open until its ports are closed, because
    /// .NET's gRPC client never gives up a member whose port has closed just after it reconnected.
    /// </summary>
    public bool IsEnding { get; private init; }

    /// <summary>Whether a login skips the Raft log, so that only this member may know its token.</summary>
    public bool LogsInLocally { get; private init; }

    /// <summary>Combines the status of a member with its conditions.</summary>
    /// <param name="rules">The row of the status.</param>
    /// <param name="isStalled">Whether a stalled disk keeps it from following its cluster.</param>
    public static ClientService Of(StatusRules rules, bool isStalled) =>
        isStalled ? OfStatus(rules).Stalled() : OfStatus(rules);

    /// <summary>Returns whether the member serves a kind of call.</summary>
    public bool Serves(ClientCalls kind) => (Calls & kind) == kind;

    private static ClientService OfStatus(StatusRules rules) => rules switch
    {
        { Keys: KeyService.All or KeyService.OnceReady } => new(ClientCalls.All, null),
        { Status: MemberStatus.Repairing } => new(ClientCalls.None, rules.Refusal) { ClosesConnections = true },

        // If no majority agrees, all members may refuse keys, and one of them must still be replaced.
        { KeepsOwnData: true } => ForRescue(ClientCalls.LocalMaintenance | ClientCalls.Management, rules),
        { Keys: KeyService.SerializableReads } => ForRescue(ClientCalls.LocalReads, rules),
        { Refusal: null } => new(ClientCalls.Rescue, EtcdError.Stopped.Message()) { IsEnding = true },
        _ => new(ClientCalls.Rescue, rules.Refusal),
    };

    /// <summary>Saving a snapshot needs a login, but the log of such a member may take no more entries.</summary>
    private static ClientService ForRescue(ClientCalls more, StatusRules rules) =>
        new(ClientCalls.Rescue | ClientCalls.Logins | more, rules.Refusal) { LogsInLocally = true };

    private ClientService Stalled() => this with
    {
        Calls = Calls & (LogsInLocally ? ClientCalls.WithoutLeader | ClientCalls.Logins : ClientCalls.WithoutLeader),
        Refusal = Refusal ?? MemberRefusals.StalledDisk,
        ClosesConnections = true,
    };
}
