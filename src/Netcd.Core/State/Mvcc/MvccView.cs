using Netcd.Core.State.Backend;
using Netcd.Primitives;

namespace Netcd.Core.State.Mvcc;

/// <summary>A published state of the store. Each acquisition must be released exactly once.</summary>
internal sealed class MvccView(ReadState state)
{
    private readonly ReadState _state = state;

    public ref readonly ReadState State => ref _state;

    public long Revision => _state.Revision;

    public long Compacted => _state.Compacted;

    /// <summary>Returns whether the committed pages still hold records that the last compaction removes.</summary>
    public bool IsCompacting() =>
        CompactionMeta.Read(new BoltReader(_state.Snapshot.Pages.Read), CompactionMeta.Finished) < Compacted;

    /// <summary>Acquires this state once more. The caller must already hold it.</summary>
    public MvccView Share()
    {
        Invariant.That(_state.Snapshot.TryAcquire(), "a read refers to a state that has been released");
        return this;
    }

    public void Release() => _state.Snapshot.Release();
}
