using System.Diagnostics;
using Netcd.Primitives.Protobuf;
using Netcd.Rpc.Calls;

namespace Netcd.Server.Tracing;

/// <summary>A call whose trace is recorded, and the spans of its requests that have not ended. Thread-safe: streams read and write at the same time.</summary>
/// <param name="span">The span of the call itself.</param>
internal sealed class CallTrace(Activity span)
{
    public const string SourceName = "Netcd.Server";

    private const int WatchIdField = 2;
    private const int CreatedField = 3;
    private const int CanceledField = 4;
    private const int LeaseIdField = 2;

    private static readonly ActivitySource Source = new(SourceName);

    private readonly List<(long? WatchId, Activity Span)> _open = [];

    /// <summary>The span of the call itself.</summary>
    public Activity Call { get; } = span;

    /// <summary>Starts a span, or returns null if nothing collects it.</summary>
    public static Activity? Start(string name, ActivityKind kind, ActivityContext parent, DateTimeOffset time = default)
    {
        // A socket thread serves many calls, so the ambient span is no parent, and must not outlive this method.
        Activity.Current = null;
        Activity? started = Source.StartActivity(name, kind, parent, startTime: time);
        Activity.Current = null;
        return started;
    }

    /// <summary>A request has arrived.</summary>
    public void Begin(RpcCall call)
    {
        if (RequestSpans.Describe(call.Path, call.ReceivedMessage) is { } request
            && Start(request.Name, ActivityKind.Internal, Call.Context) is { } span)
        {
            Array.ForEach(request.Tags, tag => span.SetTag(tag.Key, tag.Value));
            lock (_open)
            {
                _open.Add((null, span));
            }
        }
    }

    /// <summary>An answer was written: it ends the span of its request, but for watches, which go on until they are cancelled.</summary>
    public void OnAnswer(RpcCall call)
    {
        if (call.Path == RequestSpans.Watch)
        {
            OnWatchResponse(call.SentMessage);
        }
        else if (call.Method.Kind != RpcMethodKind.ServerStream)
        {
            End(call.Path == RequestSpans.LeaseGrant ? (long)ProtoReader.NumberIn(call.SentMessage, LeaseIdField) : null, static _ => true);
        }
    }

    /// <summary>The call is over, and everything in it.</summary>
    public void End()
    {
        while (End(null, static _ => true))
        {
        }

        Call.Stop();
    }

    private void OnWatchResponse(ReadOnlySpan<byte> response)
    {
        bool isCreated = ProtoReader.NumberIn(response, CreatedField) != 0;
        bool isCanceled = ProtoReader.NumberIn(response, CanceledField) != 0;
        if (!isCreated && !isCanceled)
        {
            return;
        }

        long id = (long)ProtoReader.NumberIn(response, WatchIdField);
        lock (_open)
        {
            // Creations are answered in their order.
            if (isCreated && _open.FindIndex(static open => open.WatchId is null) is >= 0 and var created)
            {
                _open[created] = (id, _open[created].Span);
            }
        }

        if (isCanceled)
        {
            End(null, watch => watch == id);
        }
    }

    /// <summary>Ends the first span of a kind.</summary>
    /// <param name="leaseId">The id that a new lease got, if it is one.</param>
    /// <param name="isMeant">Chooses by the watch.</param>
    /// <returns>Whether there was one.</returns>
    private bool End(long? leaseId, Predicate<long?> isMeant)
    {
        Activity span;
        lock (_open)
        {
            int index = _open.FindIndex(open => isMeant(open.WatchId));
            if (index < 0)
            {
                return false;
            }

            span = _open[index].Span;
            _open.RemoveAt(index);
        }

        if (leaseId is { } id)
        {
            span.SetTag("id", id);
        }

        span.Stop();
        return true;
    }
}
