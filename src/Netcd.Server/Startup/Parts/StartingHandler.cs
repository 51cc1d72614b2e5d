using System.Collections.Frozen;
using Netcd.Protocol.Errors;
using Netcd.Rpc;
using Netcd.Rpc.Http;
using Netcd.Server.Gateway;
using Netcd.Server.Http;
using Netcd.Server.Refusals;

namespace Netcd.Server.Startup.Parts;

/// <summary>
/// Serves a port during startup. A few paths are handled immediately. Other requests wait, unless the member knows that
/// it cannot serve them. Thread-safe.
/// </summary>
/// <param name="early">The handler for those paths.</param>
/// <param name="paths">The paths to handle immediately.</param>
internal sealed class StartingHandler(IHttpHandler early, IEnumerable<string> paths) : IHttpHandler
{
    private readonly FrozenSet<string> _paths = paths.ToFrozenSet(StringComparer.Ordinal);
    private readonly Lock _gate = new();
    private volatile State _state = new(null, null, null, IsClosed: false);

    /// <summary>Passes all waiting and future requests to the handler.</summary>
    public void Open(IHttpHandler all) => Change(state => state with { All = all });

    /// <summary>Serves one path and everything below it, while other requests keep waiting.</summary>
    public void Open(string path, IHttpHandler handler) => Change(state => state with { Part = (path, handler) });

    /// <summary>Refuses requests for keys instead of letting them wait, or with null lets them wait again.</summary>
    public void Refuse(string? reason) => Change(state => state with { Refusal = reason });

    /// <summary>Fails all requests that would wait, because the port will not be opened.</summary>
    public void Close() => Change(static state => state with { IsClosed = true });

    /// <inheritdoc/>
    public ValueTask HandleAsync(HttpExchange exchange) =>
        _state.All is { } all ? all.HandleAsync(exchange)
        : _paths.Contains(exchange.Path) ? early.HandleAsync(exchange)
        : WaitAsync(exchange);

    /// <returns>Null if the request must wait.</returns>
    private static Task? TryHandle(HttpExchange exchange, State state)
    {
        bool isOver = state.IsClosed || exchange.Aborted.IsCancellationRequested;
        if (state.All is { } all)
        {
            return all.HandleAsync(exchange).AsTask();
        }

        if (state.Part is var (path, part) && (exchange.Path + "/").StartsWith(path + "/", StringComparison.Ordinal))
        {
            return part.HandleAsync(exchange).AsTask();
        }

        if (!isOver && state.Refusal is null)
        {
            return null;
        }

        if (ClassicGuard.IsOfKeys(exchange.Path))
        {
            exchange.Abort();
            return Task.CompletedTask;
        }

        var status = new RpcStatus(RpcStatusCode.Unavailable, state.Refusal ?? EtcdError.Stopped.Message());
        return JsonGateway.TryRefuse(exchange, status)
            ?? (isOver ? PlainResponses.Error(exchange, 503, status.Message).AsTask() : null);
    }

    private void Change(Func<State, State> change)
    {
        lock (_gate)
        {
            if (_state is var before && change(before) is var after && after != before)
            {
                _state = after with { Replaced = new(TaskCreationOptions.RunContinuationsAsynchronously) };
                before.Replaced.SetResult();
            }
        }
    }

    private async ValueTask WaitAsync(HttpExchange exchange)
    {
        Task? handling;
        for (State state = _state; (handling = TryHandle(exchange, state)) is null; state = _state)
        {
            Task replaced = state.Replaced.Task.WaitAsync(exchange.Aborted);
            await replaced.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        await handling;
    }

    private sealed record State(
        IHttpHandler? All, (string Path, IHttpHandler Handler)? Part, string? Refusal, bool IsClosed)
    {
        public TaskCompletionSource Replaced { get; init; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
