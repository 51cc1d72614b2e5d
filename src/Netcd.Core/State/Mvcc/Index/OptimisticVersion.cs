using System.Runtime.CompilerServices;

namespace Netcd.Core.State.Mvcc.Index;

/// <summary>
/// A sequence lock, which lets readers run without locking while one writer changes the data. The number is odd during
/// a change and is different afterward. Readers must tolerate inconsistent data, and must not trust it until
/// <see cref="IsUnchanged"/> returns true.
/// </summary>
internal struct OptimisticVersion
{
    private int _value;

    /// <summary>Waits for a change in progress to end, which takes only a short spin.</summary>
    /// <returns>The version to pass to <see cref="IsUnchanged"/>.</returns>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public int Read()
    {
        int value = Volatile.Read(ref _value);
        return (value & 1) == 0 ? value : Wait();
    }

    /// <summary>Returns whether everything read since <see cref="Read"/> is consistent.</summary>
    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    public bool IsUnchanged(int version)
    {
        Volatile.ReadBarrier();
        return Volatile.Read(ref _value) == version;
    }

    /// <summary>Writer: call this before the first change.</summary>
    public void Begin()
    {
        Volatile.Write(ref _value, _value + 1);
        Volatile.WriteBarrier();
    }

    /// <summary>Writer: call this after the last change.</summary>
    public void End() => Volatile.Write(ref _value, _value + 1);

    private int Wait()
    {
        var spin = default(SpinWait);
        int value;
        while (((value = Volatile.Read(ref _value)) & 1) != 0)
        {
            spin.SpinOnce();
        }

        return value;
    }
}
