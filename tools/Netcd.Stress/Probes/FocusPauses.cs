namespace Netcd.Stress.Probes;

/// <summary>
/// Pauses threads in the source file that has the focus. Each round uses only some of its places, so that one thread
/// gets far ahead of another. The counters are not synchronized, because they need not be exact.
/// </summary>
internal static class FocusPauses
{
    // The fewer places a round uses, the longer each of them may pause.
    private const int MillisecondsPerSpacing = 20;

    // These limits keep a busy place from delaying a request until it times out.
    private const int MaxPausesOfPlace = 8;
    private const int MaxMillisecondsOfRound = 1000;

    private static readonly byte[] Pauses = new byte[2 * Board.MaxSites];
    private static int _seed;
    private static int _milliseconds;

    public static void Visit(int site, int file, int place)
    {
        if (!Board.Visited[site])
        {
            Board.Visited[site] = true;
        }

        if (file == Board.Focus)
        {
            Pause(place);
        }
    }

    private static void Pause(int place)
    {
        if (_seed != Board.Seed)
        {
            (_seed, _milliseconds) = (Board.Seed, 0);
            Array.Clear(Pauses);
        }

        uint spacing = 2u << (int)((uint)_seed % 3);
        if (PauseSchedule.Mix((uint)_seed, place) % spacing == 0
            && Pauses[place] < MaxPausesOfPlace
            && _milliseconds < MaxMillisecondsOfRound
            && Random.Shared.Next(3) > 0)
        {
            int pause = 1 + Random.Shared.Next(MillisecondsPerSpacing * (int)spacing);
            Pauses[place]++;
            _milliseconds += pause;
            Thread.Sleep(pause);
        }
    }
}
