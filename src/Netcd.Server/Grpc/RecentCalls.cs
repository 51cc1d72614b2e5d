using System.Collections.Concurrent;
using System.Net;
using Netcd.Core.Api;
using Netcd.Protocol.Codec;
using Netcd.Rpc.Calls;
using Netcd.WebConsole.Cluster;

namespace Netcd.Server.Grpc;

/// <summary>Remembers slow calls and, while somebody asks for them, who makes the most. Costs other calls a comparison. Thread-safe.</summary>
/// <param name="callers">Finds what a call shows of its caller.</param>
/// <param name="stages">Knows where time went.</param>
/// <param name="clock">Time.</param>
internal sealed class RecentCalls(CallerAuthenticator callers, SlowStages stages, TimeProvider clock)
{
    private const int MostCalls = 100;
    private const int MostClients = 1000;
    private const int Busiest = 20;
    private static readonly TimeSpan Slow = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan Interest = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan Window = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly Queue<SlowCall> _slow = [];
    private ConcurrentDictionary<(IPAddress Address, string? User), Load> _loads = [];
    private ClientLoad[] _clients = [];
    private long _windowBegan;
    private long _lastRemembered;
    private volatile bool _isWatched;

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

    /// <summary>The busiest clients, measured since somebody asked before; clients at unix sockets have no address and are left out.</summary>
    public IReadOnlyList<ClientLoad> Clients
    {
        get
        {
            lock (_lock)
            {
                TimeSpan passed = clock.GetElapsedTime(_windowBegan);
                if (!_isWatched || passed > Interest)
                {
                    (_loads, _clients, _windowBegan, _isWatched) = ([], [], clock.GetTimestamp(), true);
                }
                else if (passed >= Window)
                {
                    _clients = [.. _loads.Select(load => load.Value.Per(passed, load.Key.Address, load.Key.User)).OrderByDescending(static client => client.RequestsPerSecond).Take(Busiest)];
                    (_loads, _windowBegan) = ([], clock.GetTimestamp());
                }

                return _clients;
            }
        }
    }

    /// <summary>A message was sent.</summary>
    public void OnMessage(RpcCall call)
    {
        if (_isWatched && call.RemoteAddress is { } address)
        {
            Count(call, address);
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

    private void Count(RpcCall call, IPAddress address)
    {
        if (clock.GetElapsedTime(Volatile.Read(ref _windowBegan)) > Interest)
        {
            _isWatched = false;
            return;
        }

        string? user = callers.UserOf(call);
        ConcurrentDictionary<(IPAddress, string?), Load> loads = _loads;
        if (loads.Count < MostClients)
        {
            loads.GetOrAdd((address, user), static _ => new Load()).Add(call.SentMessages, call.ReceivedMessageSize + ((long)call.SentMessageSize * call.SentMessages));
        }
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

    private sealed class Load
    {
        private long _messages;
        private long _bytes;

        public void Add(int messages, long bytes)
        {
            Interlocked.Add(ref _messages, messages);
            Interlocked.Add(ref _bytes, bytes);
        }

        public ClientLoad Per(TimeSpan time, IPAddress address, string? user) =>
            new((address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address).ToString(), user, Interlocked.Read(ref _messages) / time.TotalSeconds, Interlocked.Read(ref _bytes) / time.TotalSeconds);
    }
}
