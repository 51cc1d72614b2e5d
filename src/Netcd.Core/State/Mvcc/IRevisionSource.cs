using Netcd.Core.State.Mvcc.Index;

namespace Netcd.Core.State.Mvcc;

/// <summary>
/// Provides the revisions of a long list of pairs in small batches. It is read twice: once to compute the size of the
/// response, and once to send it. Not thread-safe.
/// </summary>
internal interface IRevisionSource : IDisposable
{
    /// <summary>The memory that it holds and that grows with the number of pairs.</summary>
    long HeldBytes => 0;

    /// <summary>Whether a limit has left pairs out. This is known after the last batch.</summary>
    bool HasMore => false;

    /// <summary>Adds the next batch, which may be empty, to an empty list. Returns false after the last one.</summary>
    bool TryRead(in ReadState state, ref RevisionList batch);

    /// <summary>Starts again, after the last batch.</summary>
    void Rewind();
}
