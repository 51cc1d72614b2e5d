namespace Netcd.Core.State.Backend;

/// <summary>Writes of the backend loop's own jobs since the last commit.</summary>
internal sealed class JobWrites
{
    private const int MaxDeletions = 20_000;

    private readonly List<TaskCompletionSource> _waiters = [];

    /// <summary>Records of the <c>key</c> bucket to remove.</summary>
    public List<(Revision Revision, bool IsTombstone)> Deletions { get; } = [];

    /// <summary>Keys of the <c>meta</c> bucket to set.</summary>
    public List<(byte[] Key, byte[] Value)> Meta { get; } = [];

    public bool IsEmpty => Deletions.Count == 0 && Meta.Count == 0;

    /// <summary>Whether a commit is due, because a larger one would need more memory and delay others longer.</summary>
    public bool IsFull => Deletions.Count >= MaxDeletions;

    /// <summary>Registers a waiter that is completed once these writes are durable.</summary>
    public void WhenDurable(TaskCompletionSource waiter) => _waiters.Add(waiter);

    /// <summary>Tells the waiters that these writes are durable.</summary>
    public void Complete() => _waiters.ForEach(static waiter => waiter.TrySetResult());

    /// <summary>Tells the waiters that these writes will never be committed.</summary>
    public void Abandon(Exception reason) => _waiters.ForEach(waiter => waiter.TrySetException(reason));
}
