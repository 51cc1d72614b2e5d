using Netcd.Primitives;

namespace Netcd.Core.Runtime.World;

/// <summary>Applies the <see cref="MemoryPlan"/> to the heap of a member.</summary>
internal static class WorldMemory
{
    /// <summary>Returns the bytes of a share, but no more than a limit. They change with the memory limit.</summary>
    public static long BytesOf(this IWorld world, MemoryShare share, long limit = long.MaxValue) =>
        Math.Min(limit, share.Of(world.AvailableMemory));
}
