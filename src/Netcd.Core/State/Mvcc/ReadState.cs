using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc.Index;
using Netcd.Primitives;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Storage.Bolt;

namespace Netcd.Core.State.Mvcc;

/// <summary>
/// A readable state of the store: either a published one, on any thread, or the one inside the current transaction, on
/// the apply loop.
/// </summary>
/// <param name="Index">The index from keys to revisions.</param>
/// <param name="Snapshot">The stored pairs. The snapshot must be acquired or protected by the gate.</param>
/// <param name="Revision">The latest revision in this state.</param>
/// <param name="Compacted">The last compaction revision, or -1 if there was none.</param>
internal readonly record struct ReadState(KeyIndex Index, BackendSnapshot Snapshot, long Revision, long Compacted)
{
    /// <summary>Whether the latest revision belongs to a transaction that may make further changes.</summary>
    public bool IsPartial { get; init; }

    /// <summary>Whether this is the apply loop's state, which may use the writer's members of the index.</summary>
    public bool IsWriter { get; init; }

    /// <summary>The <see cref="Mvcc.Fingerprint"/> at the latest revision of a published state.</summary>
    public long Fingerprint { get; init; }

    /// <summary>Checks that a revision can be read. Zero or a negative value means the latest revision.</summary>
    public EtcdError Check(long revision) =>
        revision <= 0 ? EtcdError.None
        : revision > Revision ? EtcdError.FutureRevision
        : revision < Compacted ? EtcdError.Compacted
        : EtcdError.None;

    /// <summary>The encoded pair that a revision stored.</summary>
    public ReadOnlySpan<byte> Pair(Revision revision)
    {
        LeafPosition position = default;
        return Pair(revision, ref position);
    }

    /// <summary>The encoded pair that a revision stored, as one of a series.</summary>
    public ReadOnlySpan<byte> Pair(Revision revision, scoped ref LeafPosition position)
    {
        bool found = Snapshot.TryGetRevision(revision, ref position, out var pair);
        Invariant.That(found, "a revision in the key index is missing from the backend");
        return pair;
    }

    /// <summary>The decoded pair that a revision stored.</summary>
    public KeyValueView Decoded(Revision revision)
    {
        bool valid = KeyValueView.TryParse(Pair(revision), out var view);
        Invariant.That(valid, "a stored key-value pair is malformed");
        return view;
    }
}
