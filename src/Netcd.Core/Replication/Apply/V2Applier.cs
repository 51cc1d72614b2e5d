using Netcd.Core.Membership;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Membership;
using Netcd.Core.State.V2;
using Netcd.Primitives.GoText;

namespace Netcd.Core.Replication.Apply;

/// <summary>
/// Applies v2 requests to the v2 store. Requests for member attributes and the cluster version go to the membership
/// instead. Apply loop only.
/// </summary>
internal sealed class V2Applier(V2Store store, ClusterMembership membership)
{
    private static readonly EtcdVersion FirstThatRefuses = EtcdVersion.Cluster(3, 5);

    /// <summary>
    /// Whether an update may change a directory's TTL. etcd 3.4 allows this and 3.5 rejects it, so no choice matches
    /// every member of a mixed cluster.
    /// </summary>
    private bool ChangesDirectories => membership.View.ClusterVersion is { } version && version < FirstThatRefuses;

    /// <summary>Applies one request.</summary>
    /// <param name="request">The request from the log.</param>
    /// <param name="now">This member's time, used only for the TTLs shown in responses.</param>
    /// <param name="backend">
    /// Receives membership changes. It is null if the backend already contains the entry's effects.
    /// </param>
    /// <param name="journal">Receives the request if it changes keys or users, unless it is null.</param>
    /// <returns>The event or the error, or the default value if the request has no response.</returns>
    public V2Result Apply(V2Request request, long now, IBackendWriter? backend, IBackendJournal? journal = null)
    {
        if (request.Method is V2Request.Put or V2Request.Post or V2Request.Delete && (request.Path == V2Path.KeysPrefix || V2Path.IsBelow(request.Path, V2Path.KeysPrefix)))
        {
            store.V1.Count(request.IsV1, membership.View.Joined);
        }

        V2View before = store.View;
        V2Result result = Dispatch(request, now, backend);
        if (journal is not null && store.View != before && !V2Path.IsBelow(request.Path, V2Path.ClusterPrefix))
        {
            journal.Delete(BucketId.Meta, V2Change.Encode(request, before.Index, ChangesDirectories));
        }

        return result;
    }

    private V2Result Dispatch(V2Request request, long now, IBackendWriter? backend)
    {
        bool isSet = request is { Method: V2Request.Put, PrevExist: null, PrevIndex: 0, PrevValue.Length: 0 };
        if (isSet && MembershipPaths.TryParseAttributes(request.Path, out ulong memberId))
        {
            membership.ApplyAttributes(memberId, MemberJson.ParseAttributes(ByteText.ToBytes(request.Value)), backend);
            return default;
        }

        if (isSet && request.Path == MembershipPaths.Version)
        {
            membership.ApplyVersion(EtcdVersion.Parse(request.Value), backend);
            return default;
        }

        return V2Executor.Execute(store, request, now, ChangesDirectories);
    }
}
