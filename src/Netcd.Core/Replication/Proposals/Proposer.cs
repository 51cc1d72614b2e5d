using System.Text;
using Google.Protobuf;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Replication.Requests;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.State.Auth;
using Netcd.Core.State.Membership;
using Netcd.Core.State.Mvcc;
using Netcd.Core.State.V2;
using Netcd.Primitives;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;

namespace Netcd.Core.Replication.Proposals;

/// <summary>Puts requests into the replicated log and gives their results back. Thread-safe.</summary>
internal sealed class Proposer
{
    /// <summary>The usual <see cref="MaxApplyLag"/>.</summary>
    public const ulong UsualApplyLag = 5000;

    /// <summary>
    /// The <see cref="MaxApplyLag"/> with fair scheduling. A follower can fall behind because of a flood at another
    /// member. Refusing its own clients would not slow that flood, and the write window already bounds them.
    /// </summary>
    internal const ulong FairApplyLag = 100_000;

    private const int ShortName = 128;

    private readonly RaftLoop _raft;
    private readonly AppliedIndex _applied;
    private readonly PendingRequests _pending;
    private readonly RequestIdGenerator _ids;
    private readonly ProposalLimits _limits;

    /// <summary>Creates the proposer.</summary>
    public Proposer(RaftLoop raft, AppliedIndex applied, PendingRequests pending, RequestIdGenerator ids, int maxRequestBytes)
    {
        _raft = raft;
        _applied = applied;
        _pending = pending;
        _ids = ids;
        _limits = new ProposalLimits(maxRequestBytes, UsualApplyLag, PrefersRevocations: false);
    }

    /// <summary>Entries that may be committed and not yet applied before new requests are refused.</summary>
    public ulong MaxApplyLag
    {
        get => _limits.MaxApplyLag;
        init => _limits = _limits with { MaxApplyLag = value };
    }

    /// <summary>Whether leases can be revoked up to twice that lag: what expires lightens the load.</summary>
    public bool PrefersRevocations
    {
        get => _limits.PrefersRevocations;
        init => _limits = _limits with { PrefersRevocations = value };
    }

    /// <summary>What must not get into the log.</summary>
    public required ProposalRules Rules { get; init; }

    /// <summary>Proposes a request that is already encoded, for example as its client sent it.</summary>
    /// <param name="kind">What it is.</param>
    /// <param name="body">The encoded message.</param>
    /// <param name="caller">On whose behalf; checked here, and again when the entry is applied.</param>
    public ValueTask<ApplyResult> ProposeAsync(InternalRequestKind kind, ReadOnlySpan<byte> body, in AuthCaller caller = default)
    {
        ValueTask<ApplyResult> applied = ProposeDeferredAsync(kind, body, caller, default);
        bool hasPairs = kind is InternalRequestKind.Range or InternalRequestKind.Put or InternalRequestKind.DeleteRange;
        return hasPairs || kind == InternalRequestKind.Txn ? ExpandAsync(applied, isTxn: !hasPairs) : applied;
    }

    /// <summary>Proposes a request whose response may be an outline with a <see cref="RangeRest"/>.</summary>
    internal ValueTask<ApplyResult> ProposeDeferredAsync(
        InternalRequestKind kind, ReadOnlySpan<byte> body, in AuthCaller caller, in ProposalTerms terms) =>
        CheckAndPropose(kind, body, caller, isCaughtUp: false, terms);

    /// <summary>Gives a v2 request its ID and encodes it.</summary>
    internal (ulong Id, byte[] Entry) Encode(V2Request request)
    {
        ulong id = _ids.Next();
        return (id, V2RequestCodec.Encode(request, id));
    }

    /// <summary>Proposes an encoded v2 request, within the limits of every client's request.</summary>
    internal ValueTask<ApplyResult> ProposeV2Async((ulong Id, byte[] Entry) write, in ProposalTerms terms)
    {
        (ulong id, byte[] entry) = write;
        EtcdError error = Check(new ProposalRequest(InternalRequestKind.None, entry, default), entry.Length, out _);
        return error == EtcdError.None ? Propose(id, entry, terms: terms) : new(ApplyResult.Failed(error));
    }

    /// <summary>Proposes a message.</summary>
    public ValueTask<ApplyResult> ProposeAsync(InternalRequestKind kind, IMessage request, in AuthCaller caller = default) =>
        ProposeAsync(kind, request.ToByteArray(), caller);

    /// <summary>Proposes a message, and drops it if its client leaves while it waits for a leader.</summary>
    internal ValueTask<ApplyResult> ProposeAsync(
        InternalRequestKind kind, IMessage request, in AuthCaller caller, in RequestOrigin origin) =>
        ProposeDeferredAsync(kind, request.ToByteArray(), caller, new ProposalTerms(0, origin) { IsExempt = true });

    /// <summary>
    /// Proposes what only the present leader may ask for, such as the end of a lease by the clock: a leader that was replaced must
    /// not undo what its successor granted, so the request is never forwarded.
    /// </summary>
    public ValueTask<ApplyResult> ProposeAsLeaderAsync(InternalRequestKind kind, IMessage request, in AuthCaller caller = default)
    {
        RaftView view = _raft.View;
        if (!view.IsLeader)
        {
            return new(ApplyResult.Failed(EtcdError.NotLeader));
        }

        ulong id = _ids.Next();
        byte[] body = request.ToByteArray();
        byte[] entry = InternalRequestWriter.Encode(kind, body, id, NameOf(caller, []), caller.Revision);
        ValueTask<ApplyResult> result = _pending.Register(id, kind);
        _raft.ProposeAsLeader(id, entry, view.Term);
        return result;
    }

    /// <summary>Proposes an entry of another kind (a v2 request) that carries its own id.</summary>
    /// <param name="encode">Encodes the entry under the id it is given.</param>
    public ValueTask<ApplyResult> ProposeAsync(Func<ulong, byte[]> encode)
    {
        ulong id = _ids.Next();
        return Propose(id, encode(id));
    }

    /// <summary>Proposes an entry that is valid only while this member leads in <paramref name="term"/>.</summary>
    /// <param name="kind">The kind for the metrics, or none for a v2 request.</param>
    /// <param name="encode">Encodes the entry under the ID that it is given.</param>
    /// <param name="term">The term in which the entry was decided.</param>
    public ValueTask<ApplyResult> ProposeAsLeaderAsync(InternalRequestKind kind, Func<ulong, byte[]> encode, ulong term)
    {
        ulong id = _ids.Next();
        ValueTask<ApplyResult> result = _pending.Register(id, kind);
        _raft.ProposeAsLeader(id, encode(id), term);
        return result;
    }

    /// <summary>Proposes a change of the membership; the response is the membership after it.</summary>
    public ValueTask<ApplyResult> ProposeAsync(MembershipChange change)
    {
        ulong id = _ids.Next();
        ValueTask<ApplyResult> result = _pending.Register(id);
        _raft.Propose(change.ToConfChange(id));
        return result;
    }

    private static async ValueTask<ApplyResult> ExpandAsync(ValueTask<ApplyResult> applied, bool isTxn)
    {
        ApplyResult result = await applied;
        (result.Response as RangeRest)?.Expand(result.Body!, isTxn);
        return result with { Response = null };
    }

    private ValueTask<ApplyResult> CheckAndPropose(
        InternalRequestKind kind, ReadOnlySpan<byte> body, in AuthCaller caller, bool isCaughtUp,
        in ProposalTerms terms)
    {
        if (Rules.Database.ReadsPages && DiskWait.MustLeaveThread)
        {
            return CheckElsewhereAsync(kind, terms.Origin.Keep(body), caller, isCaughtUp, terms);
        }

        ulong id = _ids.Next();
        ReadOnlySpan<byte> user = NameOf(caller, stackalloc byte[ShortName]);

        // A request is copied only if it is proposed, because the write window does not slow a flood of refused ones.
        int size = InternalRequestWriter.SizeOf(kind, body.Length, id, user, caller.Revision);
        EtcdError error = Check(new ProposalRequest(kind, body, caller), size, out bool isFinal);
        return !isFinal && !isCaughtUp ? CatchUpAndProposeAsync(kind, terms.Origin.Keep(body), caller, terms)
            : error != EtcdError.None ? new(ApplyResult.Failed(error))
            : Propose(id, InternalRequestWriter.Encode(kind, body, id, user, caller.Revision), kind, terms);
    }

    private async ValueTask<ApplyResult> CheckElsewhereAsync(
        InternalRequestKind kind, ReadOnlyMemory<byte> body, AuthCaller caller, bool isCaughtUp, ProposalTerms terms)
    {
        await Task.Yield();
        return await CheckAndPropose(kind, body.Span, caller, isCaughtUp, terms);
    }

    private async ValueTask<ApplyResult> CatchUpAndProposeAsync(
        InternalRequestKind kind, ReadOnlyMemory<byte> body, AuthCaller caller, ProposalTerms terms)
    {
        ValueTask<EtcdError> read =
            terms.Since is { } since ? _raft.Reads.WaitSinceAsync(since) : _raft.Reads.WaitAsync();
        terms = terms with { Since = terms.Since ?? _pending.Clock.GetTimestamp() };
        EtcdError error = await read;
        return error != EtcdError.None ? ApplyResult.Failed(error)
            : terms.Origin.IsGone ? ApplyResult.Failed(EtcdError.RequestCanceled)
            : await CheckAndPropose(kind, body.Span, caller, isCaughtUp: true, terms);
    }

    private EtcdError Check(in ProposalRequest request, int entryBytes, out bool isFinal)
    {
        long lag = (long)_raft.CommitIndex - (long)_applied.Value;
        return Rules.Check(request with { EntryBytes = entryBytes, ApplyLag = lag, Limits = _limits }, out isFinal);
    }

    private static ReadOnlySpan<byte> NameOf(scoped in AuthCaller caller, Span<byte> buffer) =>
        caller is not { IsKnown: true, Name: { } name } ? default
        : Encoding.UTF8.TryGetBytes(name, buffer, out int length) ? buffer[..length]
        : Encoding.UTF8.GetBytes(name).AsSpan();

    private ValueTask<ApplyResult> Propose(
        ulong id, byte[] entry, InternalRequestKind kind = InternalRequestKind.None, in ProposalTerms terms = default)
    {
        ValueTask<ApplyResult> result = _pending.Register(id, kind, entry.Length, terms);
        _raft.Propose(new Proposal(id, entry) { Origin = terms.Origin });
        return result;
    }
}
