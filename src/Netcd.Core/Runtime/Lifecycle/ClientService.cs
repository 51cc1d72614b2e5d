using Netcd.Protocol.Errors;

namespace Netcd.Core.Runtime.Lifecycle;

/// <summary>
/// What a member does for its clients at present. This one decision governs connections, calls, open watches, logins
/// and <c>/readyz</c>, so that a member which cannot serve a call never keeps a client from going to another.
/// </summary>
/// <param name="Calls">The calls that the member serves. While it starts, they wait until it is ready.</param>
/// <param name="Refusal">Why it refuses the other calls, or null if it refuses none.</param>
internal readonly record struct ClientService(ClientCalls Calls, string? Refusal)
{
    /// <summary>
    /// Whether gRPC connections are closed, which every client understands. They must stay open while the member has
    /// something that an operator may need to fetch from it.
    /// </summary>
    public bool ClosesConnections { get; private init; }

    /// <summary>Whether a login skips the Raft log, so that only this member may know its token.</summary>
    public bool LogsInLocally { get; private init; }

    /// <summary>Whether the only fault is a missing leader, which may be the fault of the whole cluster.</summary>
    public bool IsOnlyCutOff => Refusal == MemberRefusals.NoLeader;

    /// <summary>Combines the status of a member with its conditions.</summary>
    /// <param name="rules">The row of the status.</param>
    /// <param name="isCutOff">Whether it has been without a leader for longer than an election takes.</param>
    /// <param name="isStalled">Whether a stalled disk keeps it from following its cluster.</param>
    public static ClientService Of(StatusRules rules, bool isCutOff, bool isStalled)
    {
        ClientService service = OfStatus(rules);
        if (isStalled)
        {
            return service.Within(ClientCalls.WithoutLeader, MemberRefusals.StalledDisk) with
            {
                ClosesConnections = true,
            };
        }

        return isCutOff ? service.Within(ClientCalls.WithoutLeader, MemberRefusals.NoLeader) : service;
    }

    /// <summary>Returns whether the member serves a kind of call.</summary>
    public bool Serves(ClientCalls kind) => (Calls & kind) == kind;

    private static ClientService OfStatus(StatusRules rules) => rules switch
    {
        { Keys: KeyService.All or KeyService.OnceReady } => new(ClientCalls.All, null),
        { Status: MemberStatus.Repairing } => new(ClientCalls.None, rules.Refusal) { ClosesConnections = true },

        // If no majority agrees, all members may refuse keys, and one of them must still be replaced.
        { KeepsOwnData: true } => ForRescue(ClientCalls.LocalMaintenance | ClientCalls.Management, rules),
        { Keys: KeyService.SerializableReads } => ForRescue(ClientCalls.LocalReads, rules),
        _ => new(ClientCalls.Rescue, rules.Refusal ?? EtcdError.Stopped.Message()),
    };

    /// <summary>Saving a snapshot needs a login, but the log of such a member may take no more entries.</summary>
    private static ClientService ForRescue(ClientCalls more, StatusRules rules) =>
        new(ClientCalls.Rescue | ClientCalls.Logins | more, rules.Refusal) { LogsInLocally = true };

    private ClientService Within(ClientCalls limit, string refusal) => this with
    {
        Calls = Calls & (LogsInLocally ? limit | ClientCalls.Logins : limit),
        Refusal = Refusal ?? refusal,
    };
}
