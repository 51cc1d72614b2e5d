using Netcd.Core.Api;
using Netcd.Protocol.Codec;
using Netcd.Rpc.Calls;
using Netcd.Server.Calls;
using Netcd.WebConsole.Cluster;

namespace Netcd.Server.Grpc;

/// <summary>Remembers slow calls. Costs other calls a comparison. Thread-safe.</summary>
/// <param name="stages">Knows where time went.</param>
/// <param name="clock">Time.</param>
internal sealed class RecentCalls(SlowStages stages, TimeProvider clock)
{
    private const int MostCalls = 100;
    private static readonly TimeSpan Slow = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(2);

    private readonly Lock _lock = new();
    private readonly Queue<SlowCall> _slow = [];
    private long _lastRemembered;

    /// <summary>The slow calls, the newest first.</summary>
    public IReadOnlyList<SlowCall> SlowCalls
    {
        get
        {
            lock (_lock)
            {
                return [.. _slow.Reverse()];
            }
        }
    }

    /// <summary>A call with one answer has ended.</summary>
    public void OnAnswered(RpcCall call, TimeSpan taken)
    {
        if (taken >= Slow)
        {
            Remember(call, taken);
        }
    }

    private static byte[]? KeyOf(RpcCall call)
    {
        using RequestBytes bytes = RequestBytes.Of(call.ReceivedMessage);
        ReadOnlySpan<byte> request = bytes.Span;
        return call.Path switch
        {
            "/etcdserverpb.KV/Range" when RangeRequestView.TryParse(request, out RangeRequestView range) => range.Key.ToArray(),
            "/etcdserverpb.KV/Put" when PutRequestView.TryParse(request, out PutRequestView put) => put.Key.ToArray(),
            "/etcdserverpb.KV/DeleteRange" when DeleteRangeRequestView.TryParse(request, out DeleteRangeRequestView delete) => delete.Key.ToArray(),
            "/etcdserverpb.KV/Txn" when TxnRequestView.TryParse(request, out TxnRequestView txn) => FirstKeyOf(txn),
            _ => null,
        };
    }

    private static byte[]? FirstKeyOf(TxnRequestView parsed)
    {
        using TxnRequestView txn = parsed;
        foreach (CompareView compare in txn.Compares)
        {
            return compare.Key.ToArray();
        }

        return null;
    }

    private void Remember(RpcCall call, TimeSpan taken)
    {
        // When everything is slow, a few calls tell as much as all, and a busy server has better things to do.
        long tick = clock.GetTimestamp();
        long last = Volatile.Read(ref _lastRemembered);
        if ((last != 0 && clock.GetElapsedTime(last, tick) < Pause) || Interlocked.CompareExchange(ref _lastRemembered, tick, last) != last)
        {
            return;
        }

        var slow = new SlowCall(clock.GetUtcNow(), call.Method.Name, KeyOf(call), taken, ClientAddress.Of(call), [.. stages.Of(call).Select(static part => KeyValuePair.Create(part.Stage.Description, part.Time))]);
        lock (_lock)
        {
            _slow.Enqueue(slow);
            if (_slow.Count > MostCalls)
            {
                _slow.Dequeue();
            }
        }
    }
}
