using Netcd.Storage.Bolt.Paging;

namespace Netcd.Storage.Bolt;

/// <summary>The base of read and write transactions, which holds the committed state that they start from.</summary>
internal abstract class BoltTransaction : IDisposable
{
    private Snapshot? _snapshot;

    private protected BoltTransaction(Snapshot snapshot) => _snapshot = snapshot;

    /// <summary>The committed state that the transaction started from.</summary>
    /// <exception cref="ObjectDisposedException">The transaction has ended.</exception>
    internal Snapshot Snapshot => _snapshot ?? throw Ended();

    /// <summary>Ends the transaction. Idempotent.</summary>
    public void Dispose()
    {
        End();
        GC.SuppressFinalize(this);
    }

    /// <summary>Ends the transaction and releases its state.</summary>
    private protected virtual void End() => Interlocked.Exchange(ref _snapshot, null)?.Release();

    private static ObjectDisposedException Ended() => new(nameof(BoltTransaction), "the database transaction has ended");
}
