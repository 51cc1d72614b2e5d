namespace Netcd.Fuzz;

/// <summary>
/// Ends the process if one input takes too much CPU time. A limit on elapsed time would report hangs whenever the
/// machine is busy.
/// </summary>
internal sealed class Watchdog : IDisposable
{
    private const long Idle = long.MaxValue;
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(3);

    private readonly Timer _timer;
    private long _deadline = Idle;

    public Watchdog() => _timer = new Timer(_ => Check(), null, 1000, 1000);

    public bool Run(FuzzTarget target, byte[] input)
    {
        Volatile.Write(ref _deadline, (Environment.CpuUsage.TotalTime + Limit).Ticks);
        try
        {
            return target.Check(input);
        }
        finally
        {
            Volatile.Write(ref _deadline, Idle);
        }
    }

    public void Dispose() => _timer.Dispose();

    private void Check()
    {
        if (Environment.CpuUsage.TotalTime.Ticks > Volatile.Read(ref _deadline))
        {
            Console.Error.WriteLine($"Hang: one input has used more than {Limit.TotalSeconds} s of CPU time.");
            Environment.Exit(1);
        }
    }
}
