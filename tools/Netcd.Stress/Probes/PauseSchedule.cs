using System.Diagnostics;

namespace Netcd.Stress.Probes;

/// <summary>
/// Decides where the threads of a scenario pause and for how long. Each decision depends only on the seed, the place
/// and the number of earlier visits to it. The counters are not synchronized, because a fence would hide races.
/// </summary>
internal static class PauseSchedule
{
    private const int MaxPlaces = 1 << 16;
    private const ulong MaxSpinMicroseconds = 100;
    private const ulong MaxLongMilliseconds = 30;

    // A seed uses one place in this many. With few places, one thread gets far ahead while another one pauses.
    private static readonly ulong[] Spacings = [2, 4, 8, 16, 64];
    private static readonly int[] Visits = new int[MaxPlaces];
    private static ulong _seed;
    private static ulong _spacing = 1;

    /// <summary>The approximate number of pauses so far.</summary>
    public static long Pauses { get; private set; }

    /// <summary>Whether this process runs scenarios.</summary>
    public static bool IsActive { get; private set; }

    /// <summary>Starts the schedule of a seed.</summary>
    public static void Begin(int seed)
    {
        _seed = Mix(0, seed);
        _spacing = Spacings[_seed % (ulong)Spacings.Length];
        Array.Clear(Visits);
        IsActive = true;
    }

    /// <summary>May pause in the scenario's own code, which is not rewritten.</summary>
    public static void VisitScenario() => Visit(MaxPlaces - 1);

    /// <summary>May spin briefly, or sleep so that other threads get ahead even without a second processor.</summary>
    public static void Visit(int place)
    {
        if (Mix(_seed, place) % _spacing != 0 || !TryChoose(place, out ulong choice))
        {
            return;
        }

        if (choice % 3 == 0)
        {
            Thread.Sleep(1);
            return;
        }

        long start = Stopwatch.GetTimestamp();
        while (Stopwatch.GetElapsedTime(start).TotalMicroseconds < choice % MaxSpinMicroseconds)
        {
        }
    }

    /// <summary>May sleep for long enough that a short timer fires.</summary>
    public static void VisitForLong(int place)
    {
        if (TryChoose(place, out ulong choice) && choice % 3 == 0)
        {
            Thread.Sleep((int)(Mix(choice, place) % MaxLongMilliseconds));
        }
    }

    // The chance falls with each visit, so that the hot paths do not take all the time from the rare ones.
    private static bool TryChoose(int place, out ulong choice)
    {
        int visits = ++Visits[place];
        ulong roll = Mix(Mix(_seed, place), visits);
        choice = Mix(roll, 0);
        if (roll % (ulong)Math.Sqrt(Math.Max(visits, 1)) != 0)
        {
            return false;
        }

        Pauses++;
        return true;
    }

    /// <summary>Hashes a number into a state, with the output function of SplitMix64.</summary>
    public static ulong Mix(ulong state, int value)
    {
        ulong bits = state + (((ulong)value + 1) * 0x9E3779B97F4A7C15);
        bits = (bits ^ (bits >> 30)) * 0xBF58476D1CE4E5B9;
        bits = (bits ^ (bits >> 27)) * 0x94D049BB133111EB;
        return bits ^ (bits >> 31);
    }
}
