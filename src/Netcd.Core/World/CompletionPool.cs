namespace Netcd.Core.World;

/// <summary>Keeps finished waits for the next callers. Holds at most <see cref="Bound"/>; more are left to the collector. Thread-safe.</summary>
internal sealed class CompletionPool<T>(IWorld world) : ObjectPool<Completion<T>>(Bound)
{
    private const int Bound = 4096;

    public IWorld World { get; } = world;

    /// <summary>A fresh wait that starts now.</summary>
    public Completion<T> Rent()
    {
        Completion<T> completion = TryRent() ?? new Completion<T>(this);
        completion.StartedAt = World.Clock.GetTimestamp();
        return completion;
    }
}
