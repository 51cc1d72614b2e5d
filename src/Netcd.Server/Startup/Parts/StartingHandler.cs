using System.Collections.Frozen;
using Netcd.Protocol.Errors;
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
    private volatile State _state = new(null, null, Refuses: false, IsClosed: false);

    /// <summary>Passes all waiting and future requests to the handler.</summary>
    public void Open(IHttpHandler all) => Change(state => state with { All = all });

    /// <summary>Serves one path and everything below it, while other requests keep waiting.</summary>
    public void Open(string path, IHttpHandler handler) => Change(state => state with { Part = (path, handler) });

    /// <summary>Sets whether requests for keys lose their connection instead of waiting.</summary>
    public void Refuse(bool refuses) => Change(state => state with { Refuses = refuses });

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

        if (!isOver && !state.Refuses)
        {
            return null;
        }

        if (ClassicGuard.IsOfKeys(exchange.Path) || JsonGateway.IsCall(exchange.Path))
        {
            exchange.Abort();
            return Task.CompletedTask;
        }

        return isOver ? PlainResponses.Error(exchange, 503, EtcdError.Stopped.Message()).AsTask() : null;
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
        IHttpHandler? All, (string Path, IHttpHandler Handler)? Part, bool Refuses, bool IsClosed)
    {
        public TaskCompletionSource Replaced { get; init; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
