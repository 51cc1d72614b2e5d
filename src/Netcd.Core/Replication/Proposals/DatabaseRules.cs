using Netcd.Core.State.Membership;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;

namespace Netcd.Core.Replication.Proposals;

/// <summary>The checks of <see cref="ProposalRules"/> that look at this member's own database. Thread-safe.</summary>
/// <param name="store">Knows which records are damaged.</param>
/// <param name="membership">Knows whether another member could serve a request.</param>
/// <param name="hasRoomFor">Returns whether a cost in bytes fits within the space quota.</param>
internal sealed class DatabaseRules(MvccStore store, ClusterMembership membership, Func<long, bool> hasRoomFor)
{
    /// <summary>Raised when a request is refused because it would exceed the quota.</summary>
    public event Action? QuotaExceeded;

    /// <summary>Whether <see cref="CheckDamage"/> reads pages, which may need the disk.</summary>
    public bool ReadsPages => store.Backend.Damage.IsFound;

    /// <summary>Clients retry "server stopped" at another member, but give up on "corrupt cluster".</summary>
    public static EtcdError DamageError(ClusterMembership membership) =>
        membership.HasOtherVoters ? EtcdError.Stopped : EtcdError.Corrupt;

    /// <summary>Returns whether a request would read a damaged page when it is applied.</summary>
    public static bool NeedsDamagedPage(MvccStore store, InternalRequestKind kind, ReadOnlySpan<byte> request) =>
        store.Backend.Damage.IsFound && kind switch
        {
            InternalRequestKind.Put or InternalRequestKind.DeleteRange or InternalRequestKind.Txn =>
                !store.IsIntactFor(kind, request),
            InternalRequestKind.Compaction => true,
            _ => false,
        };

    /// <summary>Refuses a request that needs a damaged page.</summary>
    public EtcdError CheckDamage(in ProposalRequest request) =>
        NeedsDamagedPage(store, request.Kind, request.Body) ? DamageError(membership) : EtcdError.None;

    /// <summary>Refuses a request that does not fit within the space quota.</summary>
    public EtcdError CheckQuota(in ProposalRequest request)
    {
        // The bound spares a database with ample room from parsing each request a second time.
        if (hasRoomFor(QuotaCost.UpperBound(request.Body.Length))
            || hasRoomFor(QuotaCost.Of(request.Kind, request.Body, isDeep: true)))
        {
            return EtcdError.None;
        }

        QuotaExceeded?.Invoke();
        return EtcdError.NoSpace;
    }
}
