using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc;
using Netcd.Core.State.Mvcc.Index;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;

namespace Netcd.Core.State.Usage;

/// <summary>
/// Visits the index entries below a prefix in slices of heavy work. Each slice reads the newest state, so a scan
/// neither holds database pages nor fails after a compaction.
/// </summary>
internal abstract class PrefixScan(MvccStore store, byte[] prefix)
{
    private const int KeysPerSlice = 4096;

    private readonly IndexLeaf _leaf = new();
    private readonly KeyList _keys = new();

    /// <summary>Runs the scan. Unless it is charged to its caller, it counts as the member's own work.</summary>
    /// <exception cref="Storage.InvalidDatabaseException">A page of the database is damaged.</exception>
    public async Task<EtcdError> RunAsync(HeavyWork work, RequestOrigin origin, bool isCharged = true)
    {
        Flow flow = (isCharged ? origin : default).FlowOf(prefix);
        for (byte[]? next = prefix; next is not null;)
        {
            if (await work.WaitAsync(origin, flow) is not EtcdError.None and var error)
            {
                return error;
            }

            MvccView view = store.AcquireView();
            try
            {
                next = RunSlice(view.State, next);
            }
            finally
            {
                view.Release();
            }
        }

        return EtcdError.None;
    }

    protected abstract void Visit(in ReadState state, ReadOnlySpan<byte> key, in KeyState entry);

    /// <summary>Returns the length of the value that a revision stored, or 0 if it has just been compacted.</summary>
    protected static int ValueLength(in ReadState state, Revision revision) =>
        state.Snapshot.TryGetRevision(revision, out ReadOnlySpan<byte> stored)
        && KeyValueView.TryParse(stored, out KeyValueView pair) ? pair.Value.Length : 0;

    /// <summary>Returns a key's current revision in a state, which the index may be ahead of.</summary>
    protected static Revision? LiveRevision(in ReadState state, ReadOnlySpan<byte> key, in KeyState entry) =>
        entry.Modified <= state.Revision ? (entry.IsLive ? entry.Revision : null)
        : state.Index.Find(key, state.Revision) is { Exists: true } found ? found.Revision : null;

    private byte[]? RunSlice(in ReadState state, byte[]? next)
    {
        for (int visited = 0; next is { } start && visited < KeysPerSlice; visited += _leaf.Count)
        {
            next = state.Index.CopyLeaf(start, _leaf);
            LeafView view = _leaf.View;
            _keys.Clear();
            view.CopyKeys(0, view.Count, _keys);
            for (int i = view.LowerBound(start, out _); i < view.Count; i++)
            {
                if (!_keys[i].StartsWith(prefix))
                {
                    return null;
                }

                Visit(state, _keys[i], view[i]);
            }
        }

        return next;
    }
}
