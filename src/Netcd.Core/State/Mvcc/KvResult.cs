using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;

namespace Netcd.Core.State.Mvcc;

/// <summary>The outcome of one key-value request. Dispose it after the response has been written.</summary>
internal readonly struct KvResult : IDisposable
{
    private readonly PooledBuffer? _body;

    internal KvResult(EtcdError error, long revision, PooledBuffer? body = null, Task? finished = null)
    {
        Error = error;
        Revision = revision;
        _body = body;
        Finished = finished;
    }

    /// <summary>The error, if the request failed. A failed request changes nothing.</summary>
    public EtcdError Error { get; }

    /// <summary>Revision for the response header.</summary>
    public long Revision { get; }

    /// <summary>The encoded response without its header field. It is empty if no response was requested.</summary>
    public ReadOnlySpan<byte> Body => _body is null ? default : _body.Written;

    /// <summary>For a compaction, a task that completes when the removal is durable.</summary>
    public Task? Finished { get; }

    /// <summary>The pairs that the body has placeholders for, or null if the body is complete.</summary>
    internal RangeRest? Rest { get; init; }

    /// <summary>
    /// Transfers ownership of the body's buffer. The caller must dispose the buffer instead of this result.
    /// </summary>
    public PooledBuffer? DetachBody() => _body;

    /// <summary>Returns the body's buffer to the pool.</summary>
    public void Dispose()
    {
        _body?.Dispose();
        Rest?.Dispose();
    }
}
