using Netcd.Server.World;
using Netcd.Telemetry.Logging;

namespace Netcd.Etcd.Heap;

/// <summary>Does for the heap what only the owner of a process may do: collect it, and change its limit.</summary>
internal sealed class HeapOwner : IDisposable
{
    private readonly HeapShrinker _shrinker;
    private readonly MemoryLimitMonitor _monitor;
    private readonly ITimer _timer;
    private readonly CancellationTokenSource _stop = new();

    public HeapOwner(TimeProvider clock, ILog log)
    {
        (_shrinker, _monitor) = (new HeapShrinker(clock), MemoryLimitMonitor.OfProcess(log));
        ProcessHeap.LimitSource = HeapLimit.OfProcess.Source;
        HeapLimit.OfProcess.Report(ProcessHeap.Limit, log);
        _timer = clock.CreateTimer(_ => CheckLimit(), null, MemoryLimitMonitor.Interval, MemoryLimitMonitor.Interval);
        ProcessHeap.Released += Shrink;
        ResidentMemoryGuard.Start(clock, log, _stop.Token);
    }

    public void Dispose()
    {
        ProcessHeap.Released -= Shrink;
        _stop.Cancel();
        _timer.Dispose();
        _shrinker.Dispose();
    }

    private void Shrink(long garbageBytes) => _shrinker.TryStart(garbageBytes);

    private void CheckLimit()
    {
        lock (_monitor)
        {
            if (_monitor.Check() is { } bytes)
            {
                (ProcessHeap.Limit, ProcessHeap.LimitSource) = (bytes, HeapLimit.OfProcess.Source);
            }
        }
    }
}
