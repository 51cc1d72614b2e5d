using Netcd.Client.Connection;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Client.Leases;

/// <summary>The stream on which all leases of a client are renewed. Thread-safe.</summary>
internal sealed class RenewalStream(CallRunner calls)
    : SharedStream<LeaseKeepAliveRequest, LeaseKeepAliveResponse>(calls, "/etcdserverpb.Lease/LeaseKeepAlive", LeaseKeepAliveResponse.Parser)
{
    private static readonly TimeSpan FirstSilence = TimeSpan.FromSeconds(1);

    private readonly Dictionary<long, Renewal> _waiting = [];
    private long _asked;
    private int _users;
    private int _openings;
    private volatile int _responses;

    /// <summary>How often the stream has been opened.</summary>
    public int Openings => Volatile.Read(ref _openings);

    /// <inheritdoc/>
    protected override bool IsUsed => _users > 0;

    /// <summary>Keeps the stream open until the result is disposed.</summary>
    public IDisposable Use()
    {
        lock (Gate)
        {
            _users++;
            Adjust();
        }

        return new Usage(this);
    }

    /// <summary>Renews a lease, through failures of connections and members, for a caller who uses the stream.</summary>
    /// <param name="id">The lease.</param>
    /// <param name="patience">How long a member may keep silent before another one is asked: a frozen one must not cost the lease.</param>
    /// <param name="cancellation">Gives up.</param>
    /// <exception cref="RpcException">No new stream would help.</exception>
    public async Task<LeaseKeepAliveResponse> RenewAsync(long id, TimeSpan patience, CancellationToken cancellation)
    {
        // The caller may not know the lease's TTL, so a stream that delivers nothing at all is left early.
        for (TimeSpan limit = HasChoice ? FirstSilence : patience; ; limit *= 2)
        {
            limit = limit < patience ? limit : patience;
            int responses = _responses;
            (Task<LeaseKeepAliveResponse> answer, int opening) = Ask(id);
            try
            {
                return await answer.WaitAsync(limit, Clock, cancellation).ConfigureAwait(false);
            }
            catch (TimeoutException)
            {
                lock (Gate)
                {
                    if (opening == _openings && (limit == patience || responses == _responses))
                    {
                        Reopen();
                    }
                }
            }
        }
    }

    /// <inheritdoc/>
    protected override void OnOpened()
    {
        _openings++;
        foreach (long id in WaitingInOrder())
        {
            Send(new LeaseKeepAliveRequest { ID = id });
        }
    }

    /// <inheritdoc/>
    protected override RpcException? OnReceived(LeaseKeepAliveResponse response)
    {
        _responses++;
        if (_waiting.Remove(response.ID, out Renewal? answer))
        {
            answer.SetResult(response);
        }

        return null;
    }

    /// <inheritdoc/>
    protected override void OnFailed(Exception reason)
    {
        // A server handles the renewals in order, and ends the stream at the first one that it denies.
        bool concernsOne = reason is RpcException { Code: RpcStatusCode.PermissionDenied };
        foreach (long id in WaitingInOrder().Take(concernsOne ? 1 : int.MaxValue))
        {
            _waiting.Remove(id, out Renewal? answer);
            answer!.SetException(reason);
            _ = answer.Task.Exception;
        }

        if (_waiting.Count > 0)
        {
            Adjust();
        }
    }

    private long[] WaitingInOrder() => [.. _waiting.Keys.OrderBy(id => _waiting[id].Number)];

    private (Task<LeaseKeepAliveResponse> Answer, int Opening) Ask(long id)
    {
        lock (Gate)
        {
            if (!_waiting.TryGetValue(id, out Renewal? answer))
            {
                _waiting[id] = answer = new Renewal(_asked++);
                Adjust();
                Send(new LeaseKeepAliveRequest { ID = id });
            }

            // The request goes out on the next stream if none is open yet.
            return (answer.Task, IsOpen ? _openings : _openings + 1);
        }
    }

    private sealed class Renewal(long number)
        : TaskCompletionSource<LeaseKeepAliveResponse>(TaskCreationOptions.RunContinuationsAsynchronously)
    {
        public long Number => number;
    }

    private sealed class Usage(RenewalStream stream) : IDisposable
    {
        private RenewalStream? _stream = stream;

        public void Dispose()
        {
            if (Interlocked.Exchange(ref _stream, null) is { } used)
            {
                lock (used.Gate)
                {
                    used._users--;
                    used.Adjust();
                }
            }
        }
    }
}
