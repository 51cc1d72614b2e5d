namespace Netcd.Primitives;

/// <summary>The part of <see cref="DiskWait"/> that knows real threads. It acts on the calling thread.</summary>
internal interface IServingThreads
{
    /// <summary>The number of pool threads that can wait at the same time without taking one from other work.</summary>
    int MaxSubstitutes { get; }

    /// <summary>Describes a thread whose work cannot move to another one, and is null for all others.</summary>
    string? Role { get; }

    /// <summary>Describes the thread if other work would wait with it now, and is null otherwise.</summary>
    string? Obstacle { get; }

    /// <inheritdoc cref="DiskWait.HandOver"/>
    void HandOver();

    /// <summary>Lets the thread pool start a thread in place of this one, and returns whether it has done so.</summary>
    bool TryAddSubstitute();

    /// <summary>Undoes a successful <see cref="TryAddSubstitute"/>.</summary>
    void RemoveSubstitute();
}
