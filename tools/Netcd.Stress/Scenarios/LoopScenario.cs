using Netcd.CommandLine.Offline;
using Netcd.Core.Runtime.World;
using Netcd.Server.World;
using Netcd.Storage.Disk.Memory;
using Netcd.Stress.Probes;

namespace Netcd.Stress.Scenarios;

/// <summary>
/// Passes numbers through two loops to a waiting task. No wake-up may be lost, the turns of a loop must not overlap,
/// and a stopped loop must not run. Each step ends in silence, because a later wake-up would hide a lost one.
/// </summary>
internal sealed class LoopScenario
{
    private static long _written;

    private readonly Round _round;
    private readonly ILoop _first;
    private readonly ILoop _second;
    private readonly TurnSignal _signal = new();
    private long _atFirst;
    private long _atSecond;
    private long _atTask;
    private int _turns;
    private volatile bool _isStopped;

    private LoopScenario(Round round, IWorld world)
    {
        _round = round;
        LoopWaits[] waits = Enum.GetValues<LoopWaits>();
        _first = world.CreateLoop("first", FirstTurn, round.Fail, waits[round.Random.Next(waits.Length)]);
        _second = world.CreateLoop("second", SecondTurn, round.Fail, waits[round.Random.Next(waits.Length)]);
    }

    public static void Run(Round round)
    {
        using var world = new StressWorld(hasOwnThreads: round.Random.Next(4) > 0);
        round.Repeat(() => new LoopScenario(round, world).PassNumbers().StopWhileWoken());
    }

    /// <summary>Runs the loops of the offline tools, which share one thread and cannot be stopped by another.</summary>
    public static void RunInTool(Round round)
    {
        var tool = new ToolWorld(new MemoryDisk());
        bool isOver = false;
        Thread thread = Round.Start(() => tool.Run(() => Volatile.Read(ref isOver)));
        round.Repeat(() => new LoopScenario(round, tool).PassNumbers());
        Volatile.Write(ref isOver, true);
        thread.Join();
    }

    private LoopScenario PassNumbers()
    {
        const int Bursts = 4;
        int[] lengths = [.. Enumerable.Range(0, Bursts).Select(_ => _round.Random.Next(1, 4))];
        Task receiving = ReceiveAsync(last: _written + lengths.Sum());
        foreach (int length in lengths)
        {
            for (int i = 0; i < length; i++)
            {
                ReorderedCell.WriteLate(++_written);
                _first.Wake();
                PauseSchedule.VisitScenario();
                ReorderedCell.OnFence();
            }

            _round.Await("a turn that sees the last write", () => Volatile.Read(ref _atTask) == _written);
        }

        receiving.Wait();
        return this;
    }

    private void StopWhileWoken()
    {
        _first.Wake();
        _round.Await("a loop to stop", () => Round.Together(_first.Wake, Stop, _first.Wake));
        _round.Await("a loop to stop", _second.Stop);

        void Stop()
        {
            _first.Stop();
            _isStopped = true;
        }
    }

    private void FirstTurn()
    {
        long number = ReorderedCell.ReadEarly();
        _round.Check(Interlocked.Increment(ref _turns) == 1, "two turns of one loop overlap");
        Volatile.Write(ref _atFirst, number);
        _second.Wake();
        PauseSchedule.VisitScenario();
        _round.Check(!_isStopped, "a turn runs after its loop was stopped");
        Interlocked.Decrement(ref _turns);
    }

    private void SecondTurn()
    {
        Volatile.Write(ref _atSecond, Volatile.Read(ref _atFirst));
        _signal.Set();
    }

    private async Task ReceiveAsync(long last)
    {
        while (_atTask < last)
        {
            await _signal.WaitAsync();
            Volatile.Write(ref _atTask, Volatile.Read(ref _atSecond));
            PauseSchedule.VisitScenario();
        }
    }
}
