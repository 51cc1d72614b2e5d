using Netcd.Core.Replication.Requests;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.State.Auth;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Codec;

namespace Netcd.Core.Api;

/// <summary>A validated write that has to wait before it is proposed.</summary>
/// <param name="Kind">The type of the request.</param>
/// <param name="Request">The encoded request, which stays valid until the write has its result.</param>
/// <param name="Caller">The authenticated user.</param>
/// <param name="Terms">Its weight, its call and the start of its timeout.</param>
internal readonly record struct ClientWrite(
    InternalRequestKind Kind, ReadOnlyMemory<byte> Request, AuthCaller Caller, ProposalTerms Terms)
{
    public Flow Flow => Terms.Origin.FlowOf(Kind == InternalRequestKind.LeaseGrant
        ? default
        : RequestCost.FirstKey(Request.Span, Kind == InternalRequestKind.Txn));
}
