using Google.Protobuf;
using Netcd.Etcdctl.Past;
using Netcd.Protocol.Mvcc;
using Netcd.Restoring;
using Netcd.Restoring.Kubernetes;

namespace Netcd.Etcdctl.Undo;

/// <summary>Decides which keys belong to an undo, and which values they return to.</summary>
/// <param name="request">The command.</param>
/// <param name="reader">Has read the history.</param>
/// <param name="history">The same history.</param>
/// <param name="moment">The revision before the mishap.</param>
/// <param name="warn">Receives a line for each object that is left out or needs attention.</param>
internal sealed class MomentState(
    UndoRequest request, TimelineReader reader, ObjectHistory history, long moment, Action<string> warn)
{
    private readonly KeyTimelines _timelines = reader.Timelines;

    /// <summary>The keys that the user has selected, as opposed to their consequences.</summary>
    public HashSet<ByteString> Selected { get; } = [];

    /// <summary>The number of deleted keys whose values are not known any more.</summary>
    public int Compacted { get; private set; }

    /// <summary>Returns the earlier values in key order.</summary>
    public async IAsyncEnumerable<KeyValue> ReadAsync(BulkKv kv, DateTimeOffset now)
    {
        Selected.UnionWith(reader.SelectedKeys().Where(IsAffected));
        Selected.UnionWith(await FindElsewhereAsync(kv).ToListAsync());
        var consequences = new Consequences(history, moment)
        {
            IncludesReleases = request.Selection is { Namespace: not null, Object: null },
        };
        HashSet<ByteString> keys = reader.Root is null ? Selected : consequences.Of(Selected);
        foreach (ByteString key in keys.Order(KeySelection.KeyOrder))
        {
            if (EarlierValueOf(key) is not { } pair || !IsWorthRestoring(pair, now))
            {
                continue;
            }

            if (consequences.Guessed.Contains(key))
            {
                warn($"Including {UndeleteWriter.NameOf(key)}: it is encrypted, and changed along with the selection.");
            }

            yield return pair;
        }
    }

    private bool IsAffected(ByteString key) => request.Revision > 0
        ? (request.Overwrites ? _timelines.RevisionsOf(key) : _timelines.DeletionsOf(key).TakeLast(1))
            .Contains(request.Revision)
        : request.IsNamed || (request.Overwrites ? _timelines.HasChangedAfter(key, moment) : LossOf(key) is not null);

    private Loss? LossOf(ByteString key) => history.LossesOf(key).Find(loss => loss.End > moment);

    private KeyValue? EarlierValueOf(ByteString key)
    {
        KeyValue? pair = moment >= _timelines.CompactedAt ? _timelines.At(key, moment) : null;
        if (pair is not null && !history.Read(pair).IsTerminating)
        {
            return pair;
        }

        if (request.IsNamed && pair is not null)
        {
            warn($"Skipped {UndeleteWriter.NameOf(key)}: it was already being deleted.");
        }

        // A key or a prefix also gets back the keys that were created after the moment.
        if (request.IsNamed || LossOf(key) is not { } loss)
        {
            return null;
        }

        Compacted += loss.Before is null && _timelines.At(key) is null ? 1 : 0;
        return loss.Before is null ? null : _timelines.At(key, loss.Start - 1);
    }

    private bool IsWorthRestoring(KeyValue pair, DateTimeOffset now)
    {
        ObjectPath path = history.PathOf(pair.Key);
        if (pair.Key == reader.Subject || !StoredObject.IsTransient(path))
        {
            return true;
        }

        // A lease that exists has a holder, who must not lose it.
        return !StoredObject.IsBookkeeping(path) && _timelines.At(pair.Key) is null
            && (request.IncludesExpired || !new KubernetesObject(pair.Value).HasExpired(now));
    }

    /// <summary>
    /// Returns the objects of the namespace that another API server keeps under its own prefix. A prefix that has
    /// namespaces of its own belongs to another cluster.
    /// </summary>
    private async IAsyncEnumerable<ByteString> FindElsewhereAsync(BulkKv kv)
    {
        if (request.Selection is not { Namespace: { } space, Object: null })
        {
            yield break;
        }

        foreach (ByteString key in _timelines.Keys)
        {
            if (history.PathOf(key) is { Resource: "" } path && path.Namespace == space.Name && LossOf(key) is not null
                && _timelines.At(key, moment) is { } pair && new KubernetesObject(pair.Value).IsStored
                && reader.Root!.IsInUse && await KubernetesRoot.FindAsync(kv, key) is null)
            {
                yield return key;
            }
        }
    }
}
