using Netcd.Core.State.Auth;
using Netcd.Protocol.Codec;

namespace Netcd.Core.Replication.Proposals;

/// <summary>A request that is about to be proposed, as a <see cref="ProposalRule"/> sees it.</summary>
/// <param name="kind">The kind of a v3 request, or <see cref="InternalRequestKind.None"/> for a v2 request.</param>
/// <param name="body">The encoded request.</param>
/// <param name="caller">The user on whose behalf it is proposed.</param>
internal readonly ref struct ProposalRequest(InternalRequestKind kind, ReadOnlySpan<byte> body, AuthCaller caller)
{
    public InternalRequestKind Kind { get; } = kind;

    public ReadOnlySpan<byte> Body { get; } = body;

    public AuthCaller Caller { get; } = caller;

    /// <summary>The size of the Raft entry that carries the request.</summary>
    public int EntryBytes { get; init; }

    /// <summary>The number of entries that this member knows to be committed but has not applied.</summary>
    public long ApplyLag { get; init; }

    /// <summary>The limits of the member, or null if the request is checked without them.</summary>
    public ProposalLimits? Limits { get; init; }
}
