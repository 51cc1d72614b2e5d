using Netcd.Core.Api;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.State.Watch;
using Netcd.Protocol.Sharing;
using Netcd.Server.Calls;

namespace Netcd.Server.Sharing;

/// <summary>Turns the scheduler's totals into rates for each user, address and prefix. Thread-safe.</summary>
internal sealed class LoadMeter
{
    private const int Windows = 3;
    private const int MaxRows = 500;
    private const int MaxWriters = 50;
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(5);

    private readonly FlowTotals _current;
    private readonly WatchApi _watches;
    private readonly TimeProvider _clock;
    private readonly long _started;
    private readonly FlowTotals _written = new();
    private readonly Lock _lock = new();
    private readonly List<(long Began, FlowTotals Totals)> _windows;

    public LoadMeter(FlowTotals current, WatchApi watches, MemberTasks tasks, TimeProvider clock)
    {
        (_current, _watches, _clock, _started) = (current, watches, clock, clock.GetTimestamp());
        _windows = [(_started, new())];
        tasks.Monitor("load meter", Window, clock, BeginWindow);
    }

    /// <summary>Raised every five seconds.</summary>
    public event Action? WindowBegan;

    /// <summary>Returns the load of the last 10 to 15 seconds, the most expensive client first.</summary>
    public ClientCost[] Recent()
    {
        FlowTotals sum = CountWatches();
        lock (_lock)
        {
            Collect();
            foreach ((Flow flow, FlowCost cost) in _windows.SelectMany(static window => window.Totals.Ranked()))
            {
                sum.Add(flow, cost);
            }

            return RatesOf(sum, _windows[0].Began, MaxRows);
        }
    }

    /// <summary>Returns the clients that have written the most since the member started.</summary>
    public ClientCost[] Writers() => RatesOf(_written, _started, MaxWriters);

    private ClientCost[] RatesOf(FlowTotals totals, long since, int limit)
    {
        double seconds = Math.Max(1, _clock.GetElapsedTime(since).TotalSeconds);
        return
        [
            .. totals.Ranked().Take(limit).Select(row => new ClientCost
            {
                User = row.Key.Client == row.Key.Connection ? "" : row.Key.Client,
                Address = row.Key.Connection,
                Prefix = row.Key.Prefix,
                Requests = row.Value.Requests / seconds,
                WrittenBytes = row.Value.Written / seconds,
                WrittenTotal = row.Value.Written,
                ReadBytes = row.Value.Read / seconds,
                CpuSeconds = row.Value.Worked.TotalSeconds / seconds,
                WaitSeconds = row.Value.Waited.TotalSeconds / seconds,
                Refused = row.Value.Refused / seconds,
                Watches = row.Value.Watches,
                Weight = row.Value.Weight / seconds,
            }),
        ];
    }

    private FlowTotals CountWatches()
    {
        var totals = new FlowTotals();
        foreach ((WatchStream stream, string? user) in _watches.Streams)
        {
            Watcher[] watchers;
            lock (stream.Lock)
            {
                watchers = [.. stream.Watchers.Values];
            }

            string address = stream.Connection.Length > 0 ? ClientAddress.HostOf(stream.Connection) : "@";
            foreach ((string prefix, int count) in watchers.CountBy(static w => Flow.PrefixOf(w.Range.Key.Span)))
            {
                totals.Add(new Flow(user ?? address, address, prefix), new FlowCost { Watches = count });
            }
        }

        return totals;
    }

    private void BeginWindow()
    {
        lock (_lock)
        {
            Collect();
            _windows.Add((_clock.GetTimestamp(), new()));
            _windows.RemoveRange(0, Math.Max(0, _windows.Count - Windows));
        }

        WindowBegan?.Invoke();
    }

    // Flows without a connection are TLS handshakes or the member's own work.
    private void Collect()
    {
        foreach ((Flow flow, FlowCost cost) in _current.Drain().Where(static row => row.Key.Client.Length > 0))
        {
            string address = flow.Connection.Length > 0 ? ClientAddress.HostOf(flow.Connection) : flow.Client;
            _windows[^1].Totals.Add(flow with { Connection = address }, cost);
            if (cost.Written > 0)
            {
                _written.Add(flow with { Connection = address }, new FlowCost { Written = cost.Written });
            }
        }
    }
}
