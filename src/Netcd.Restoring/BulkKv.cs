using Google.Protobuf;
using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Restoring;

/// <summary>
/// Reads and writes many keys in transactions. A server does not publish its limits, so the batches start within etcd's
/// defaults and shrink when one is refused. Thread-safe.
/// </summary>
internal sealed class BulkKv(EtcdClient client, CancellationToken cancellation = default)
{
    private static readonly TimeSpan RateLimitPause = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan RateLimitTimeout = TimeSpan.FromMinutes(5);

    private volatile int _maxOperations = 128;
    private volatile int _maxBytes = 1 << 20;

    /// <summary>Returns whether a request was refused for its size or that of its response.</summary>
    public static bool IsTooLarge(RpcException e) =>
        e.Message == EtcdError.TooManyOps.Message() || e.Message == EtcdError.RequestTooLarge.Message()
        || e.Message.Contains("larger than max", StringComparison.Ordinal);

    /// <summary>Returns the least size of a guarded write, which names its key twice.</summary>
    public static int SizeOf(int keyLength, int valueLength) => (2 * keyLength) + valueLength + 12;

    /// <summary>Groups items into batches that are expected to fit one transaction.</summary>
    public IEnumerable<T[]> Batches<T>(IEnumerable<T> items, Func<T, int> sizeOf)
    {
        List<T> batch = [];
        long bytes = 0;
        foreach (T item in items)
        {
            if (batch.Count >= _maxOperations || (batch.Count > 0 && bytes + sizeOf(item) > _maxBytes))
            {
                yield return [.. batch];
                batch.Clear();
                bytes = 0;
            }

            batch.Add(item);
            bytes += sizeOf(item);
        }

        if (batch.Count > 0)
        {
            yield return [.. batch];
        }
    }

    /// <summary>Reads a range.</summary>
    public Task<RangeResponse> GetAsync(RangeRequest request) =>
        WithinRateLimitAsync(() => client.Kv.GetAsync(request, cancellation));

    /// <summary>Returns whether a lease exists.</summary>
    public async Task<bool> HasLeaseAsync(long lease) =>
        (await WithinRateLimitAsync(() => client.Leases.TimeToLiveAsync(lease, cancellation: cancellation))).TTL >= 0;

    /// <summary>Reads a batch of single keys. The result has null for a key that does not exist.</summary>
    public async Task<KeyValue?[]> ReadAsync(RangeRequest[] reads)
    {
        try
        {
            TxnResponse response = await SendAsync(new TxnRequest { Success = { reads.Select(Operation.Of) } });
            return [.. response.Responses.Select(static read => read.ResponseRange.Kvs.FirstOrDefault())];
        }
        catch (RpcException e) when (reads.Length > 1 && IsTooLarge(e))
        {
            int half = reads.Length / 2;
            _maxOperations = e.Message == EtcdError.TooManyOps.Message() ? half : _maxOperations;
            return [.. await ReadAsync(reads[..half]), .. await ReadAsync(reads[half..])];
        }
    }

    /// <summary>Returns the current mod revisions of a batch of keys, with 0 for a key that does not exist.</summary>
    public async Task<long[]> RevisionsAsync(IEnumerable<ByteString> keys)
    {
        RangeRequest[] reads = [.. keys.Select(static key => new RangeRequest { Key = key, KeysOnly = true })];
        return [.. (await ReadAsync(reads)).Select(static pair => pair?.ModRevision ?? 0)];
    }

    /// <summary>Applies all writes in one transaction, or none of them if a key has changed.</summary>
    public async Task<bool> TryCommitAsync(GuardedWrite[] writes)
    {
        var request = new TxnRequest();
        foreach ((ByteString key, ByteString? value, long lease, long revision) in writes)
        {
            request.Compare.Add(Condition.Unchanged(key, revision));
            request.Success.Add(value is null ? Operation.Delete(KeyRange.One(key)) : Operation.Put(key, value, lease));
        }

        return (await SendAsync(request)).Succeeded;
    }

    /// <summary>Applies a batch. If it is refused, it is halved until each write has an outcome of its own.</summary>
    /// <exception cref="RpcException">A call failed. Writes that were not reported may have taken effect.</exception>
    public async Task WriteAsync(GuardedWrite[] writes, Action<GuardedWrite, WriteOutcome> report)
    {
        int half = writes.Length / 2;
        WriteOutcome outcome = WriteOutcome.Conflict;
        try
        {
            outcome = await TryCommitAsync(writes) ? WriteOutcome.Written : WriteOutcome.Conflict;
        }
        catch (RpcException e) when (e.Message == EtcdError.LeaseNotFound.Message())
        {
            outcome = WriteOutcome.LeaseExpired;
        }
        catch (RpcException e) when (half > 0 && IsTooLarge(e))
        {
            _maxBytes = writes.Sum(static write => SizeOf(write.Key.Length, write.Value?.Length ?? 0)) / 2;
        }

        if (outcome == WriteOutcome.Written || half == 0)
        {
            Array.ForEach(writes, write => report(write, outcome));
            return;
        }

        await WriteAsync(writes[..half], report);
        await WriteAsync(writes[half..], report);
    }

    private Task<TxnResponse> SendAsync(TxnRequest request) =>
        WithinRateLimitAsync(() => client.Kv.TxnAsync(request, cancellation));

    /// <summary>A request that a rate limit has refused had no effect, so even a write can be repeated.</summary>
    private async Task<T> WithinRateLimitAsync<T>(Func<Task<T>> call)
    {
        TimeProvider clock = client.Options.Clock;
        long started = clock.GetTimestamp();
        while (true)
        {
            try
            {
                return await call();
            }
            catch (RpcException e) when (PauseAfter(e) is { } pause
                && clock.GetElapsedTime(started) + pause < RateLimitTimeout)
            {
                await Task.Delay(pause, clock, cancellation);
            }
        }
    }

    private static TimeSpan? PauseAfter(RpcException e) =>
        (e.Code == RpcStatusCode.ResourceExhausted || e.Message == EtcdError.TooManyRequests.Message())
        && EtcdException.Of(e) is { IsTransient: true } refusal
            ? refusal.RetryAfter ?? RateLimitPause
            : null;
}
