using Netcd.Rpc.Connections;
using Netcd.Rpc.Http2;
using Netcd.Rpc.Timing;
using Netcd.Telemetry.Logging;

namespace Netcd.Rpc.Calls;

/// <summary>What all gRPC calls of a server share. Thread-safe.</summary>
/// <param name="options">Settings.</param>
/// <param name="maxReceiveMessageSize">Largest request message in bytes.</param>
/// <param name="maxSendMessageSize">Largest response message in bytes.</param>
internal sealed class CallSettings(HttpServerOptions options, int maxReceiveMessageSize, int maxSendMessageSize) : IDisposable
{
    public int MaxReceiveMessageSize { get; } = maxReceiveMessageSize;

    public int MaxSendMessageSize { get; } = maxSendMessageSize;

    public TimeProvider Clock { get; } = options.Clock;

    public DeadlineWheel Deadlines { get; } = new(options.Clock);

    public ILog Log => options.Log;

    /// <summary>Called around every call, first to last.</summary>
    public RpcInterceptor[] Interceptors { get; private set; } = [];

    /// <summary>Asked before the handler of every method; null: every call is admitted.</summary>
    public Func<RpcCall, ValueTask>? Admission { get; private set; }

    /// <summary>Admits large requests, or null to admit all of them.</summary>
    public IServerResources? Resources { get; private set; }

    public OutputBudget Output { get; } = new();

    public BurstLane Bursts { get; } = new(Math.Max(1, Processors.Count / 2));

    /// <summary>Compresses large responses. In <see cref="Bursts"/>, requests would wait for all of them.</summary>
    public BurstLane Compression { get; } = new(Math.Max(1, Processors.Count / 2));

    public SpareCompressor SpareCompressor { get; } = new();

    /// <summary>Completes the settings, before the first call.</summary>
    public void Open(RpcInterceptor[] interceptors, Func<RpcCall, ValueTask>? admission, IServerResources? resources = null)
    {
        Resources = resources;
        Output.Limit = () => resources?.MaxOutputBytes ?? long.MaxValue;
        Interceptors = interceptors;
        Admission = admission;
    }

    /// <summary>Reports an exception that no handler should throw.</summary>
    public void ReportCrash(Exception exception) => options.OnHandlerCrash?.Invoke(exception);

    public void Dispose() => Deadlines.Dispose();
}
