namespace Netcd.Primitives;

/// <summary>The part of the heap that one use may occupy. <see cref="MemoryPlan"/> lists all of them.</summary>
/// <param name="Parts">The share, in parts of which the heap has <see cref="MemoryPlan.Parts"/>.</param>
/// <param name="MaxBytes">The size beyond which more memory is of no use.</param>
internal readonly record struct MemoryShare(int Parts, long MaxBytes = long.MaxValue)
{
    /// <summary>Returns the bytes of this share in a heap of some size.</summary>
    public long Of(long heap) => Math.Min(heap / MemoryPlan.Parts * Parts, MaxBytes);
}
