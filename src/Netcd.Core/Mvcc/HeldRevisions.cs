using System.Runtime.CompilerServices;
using Netcd.Core.Backend;
using Netcd.Core.Mvcc.Index;

namespace Netcd.Core.Mvcc;

/// <summary>A list that the index cannot provide again, because it is sorted or belongs to a write.</summary>
internal sealed class HeldRevisions(Revision[] revisions) : IRevisionSource
{
    private int _next;

    /// <inheritdoc/>
    public long HeldBytes => (long)revisions.Length * Unsafe.SizeOf<Revision>();

    /// <inheritdoc/>
    public bool TryRead(in ReadState state, ref RevisionList batch)
    {
        for (; _next < revisions.Length && batch.Count < RangeOrder.StepKeys; _next++)
        {
            batch.Add(revisions[_next]);
        }

        return batch.Count > 0;
    }

    /// <inheritdoc/>
    public void Rewind() => _next = 0;

    /// <inheritdoc/>
    public void Dispose() => revisions = [];
}
