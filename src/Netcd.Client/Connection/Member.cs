using Netcd.Rpc;
using Netcd.Rpc.Client;

namespace Netcd.Client.Connection;

/// <summary>An endpoint with its connection and what is known of its health.</summary>
/// <param name="endpoint">Where it is.</param>
/// <param name="options">Settings of the connection.</param>
/// <param name="clock">The client's clock.</param>
internal sealed class Member(
    ClientEndpoint endpoint, Func<ClientEndpoint, RpcChannelOptions> options, TimeProvider clock) : IDisposable
{
    private static readonly TimeSpan FirstDelay = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongestDelay = TimeSpan.FromSeconds(3);

    /// <summary>How long calls may go without any answer before the member counts as silent.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromMilliseconds(500);

    private readonly Lock _gate = new();
    private RpcChannel? _channel;
    private int _failures;
    private bool _closed;
    private int _unanswered;
    private long _lastSign;
    private long _lastMessage;
    private bool _isMute;

    /// <summary>How many calls and streams have lost their connection since the last response.</summary>
    private long _breaks;

    /// <summary>The endpoint's text.</summary>
    public string Name => endpoint.Text;

    /// <summary>Timestamp of the client's clock before which it is passed over; 0: usable.</summary>
    public long RetryAt { get; private set; }

    /// <summary>What writes and probes have shown.</summary>
    public QuorumEvidence Evidence { get; } = new(clock);

    /// <summary>Finds out whether it serves.</summary>
    public QuorumProbe Probe => field ?? Interlocked.CompareExchange(ref field, new(this, clock), null) ?? field;

    /// <summary>Whether calls should go elsewhere until a probe has succeeded.</summary>
    public bool IsSuspect => IsSilent || Evidence.IsSuspect;

    /// <summary>Whether it has shown on its present connection that it can serve a write.</summary>
    public bool IsConfirmed => !IsSilent && _channel is { } channel && Evidence.Confirms(channel.Generation);

    /// <summary>Whether it has ever answered.</summary>
    public bool WasReached { get; private set; }

    /// <summary>Whether the last attempt ended in a way that the next one will share.</summary>
    public bool IsHopeless { get; private set; }

    /// <summary>
    /// Whether it has calls and has answered none of them for a while: a frozen process, or a connection into nowhere. Others are asked as long as
    /// there are any. Long before the connection is given up this keeps all but the first calls away from it.
    /// </summary>
    public bool IsSilent =>
        Volatile.Read(ref _unanswered) > 0 && clock.GetElapsedTime(Volatile.Read(ref _lastSign)) > Patience;

    /// <summary>The connection, which is made by its first call.</summary>
    /// <exception cref="ObjectDisposedException">The client is disposed.</exception>
    /// <exception cref="IOException">A TLS file cannot be read.</exception>
    public RpcChannel Channel
    {
        get
        {
            lock (_gate)
            {
                ObjectDisposedException.ThrowIf(_closed, typeof(EtcdClient));
                return _channel ??= new RpcChannel(endpoint.Address, options(endpoint));
            }
        }
    }

    /// <summary>Makes one attempt at a unary call, and records what it shows about the member.</summary>
    public async ValueTask<TResponse> CallAsync<TResponse>(
        Func<RpcChannel, RpcCallOptions, ValueTask<TResponse>> attempt, RpcCallOptions call, bool needsQuorum)
    {
        RpcChannel channel = Channel;
        QuorumEvidence? evidence = needsQuorum ? Evidence : null;
        bool hasAnswered = false;
        evidence?.Begin();

        // A member that has let a call time out stays silent until it responds.
        if (Interlocked.Increment(ref _unanswered) == 1 && !_isMute)
        {
            Volatile.Write(ref _lastSign, clock.GetTimestamp());
        }

        try
        {
            TResponse response = await attempt(channel, call).ConfigureAwait(false);
            hasAnswered = true;
            Succeeded();
            evidence?.Confirm(channel.Generation);
            return response;
        }
        catch (Exception e)
        {
            // A cancellation is suspect too, because the caller's deadline arrives in that form.
            hasAnswered = e is RpcException { Code: not RpcStatusCode.DeadlineExceeded };
            if (e is not RpcException failure || CallReport.BlamesMember(failure))
            {
                Evidence.Suspect();
            }

            if (e is RpcException ended)
            {
                NoteEnd(ended);
            }

            throw;
        }
        finally
        {
            _isMute = !hasAnswered && (_isMute || IsSilent);
            if (hasAnswered)
            {
                Volatile.Write(ref _lastSign, clock.GetTimestamp());
            }

            Interlocked.Decrement(ref _unanswered);
            evidence?.End();
        }
    }

    /// <summary>Returns what the most recent calls and streams showed about the member.</summary>
    public EtcdConnectionState StateOf()
    {
        // A slow call is no sign of a lost connection while a stream still delivers messages.
        long last = Volatile.Read(ref _lastMessage);
        bool isStreaming = last != 0 && clock.GetElapsedTime(last) < 2 * Patience;

        // A load balancer without a backend accepts connections and closes them. It also closes an idle one, once.
        bool keepsBreaking = Volatile.Read(ref _breaks) > 1;
        bool isUnresponsive = _isMute || IsSilent || keepsBreaking;
        return _failures > 0 || (!isStreaming && isUnresponsive) ? EtcdConnectionState.Disconnected
            : WasReached ? EtcdConnectionState.Connected
            : EtcdConnectionState.Idle;
    }

    /// <summary>Records that a stream delivered a message.</summary>
    public void Received()
    {
        Volatile.Write(ref _lastMessage, clock.GetTimestamp());
        Succeeded();
    }

    /// <summary>Records whether a call or stream ended with its connection or with a response.</summary>
    public void NoteEnd(RpcException failure)
    {
        if (CallReport.IsBrokenConnection(failure))
        {
            Interlocked.Increment(ref _breaks);
        }
        else if (failure.InnerException is null)
        {
            Volatile.Write(ref _breaks, 0);
        }
    }

    /// <summary>It answered.</summary>
    public void Succeeded()
    {
        Volatile.Write(ref _breaks, 0);
        if (_failures != 0 || !WasReached)
        {
            lock (_gate)
            {
                (_failures, RetryAt, IsHopeless, WasReached) = (0, 0, false, true);
            }
        }
    }

    /// <summary>It could not be reached: it is passed over for a while that grows with each failure.</summary>
    /// <param name="isLasting">Whether the next attempt will end in the same way.</param>
    public void Failed(bool isLasting = false)
    {
        Evidence.Suspect();
        lock (_gate)
        {
            IsHopeless = isLasting;
            double factor = Math.Pow(1.6, Math.Min(_failures++, 16)) * (0.8 + (0.4 * Random.Shared.NextDouble()));
            TimeSpan delay = FirstDelay * factor;
            RetryAt = clock.GetTimestamp() + ToTicks(delay < LongestDelay ? delay : LongestDelay);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (_gate)
        {
            _closed = true;
            _channel?.Dispose();
        }
    }

    private long ToTicks(TimeSpan time) => (long)(time.TotalSeconds * clock.TimestampFrequency);
}
