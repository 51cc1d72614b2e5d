using Netcd.Protocol.Errors;

namespace Netcd.Core.Replication.Proposals;

/// <summary>One check that a request must pass before it is proposed.</summary>
/// <param name="Check">Returns why the request is refused, or <see cref="EtcdError.None"/>. It is thread-safe.</param>
/// <param name="ReadsReplicatedState">
/// Whether the check reads state that may be outdated on this member. Its refusal then counts only after the member has
/// caught up with the cluster and has run all rules again.
/// </param>
internal sealed record ProposalRule(Func<ProposalRequest, EtcdError> Check, bool ReadsReplicatedState = false);
