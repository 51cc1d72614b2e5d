using System.Collections.Frozen;
using Netcd.Network.Http;
using Netcd.Rpc.Http;

namespace Netcd.Server.Startup.Parts;

/// <summary>Serves a port during startup. A few paths are handled immediately, and other requests wait.</summary>
/// <param name="early">The handler for those paths.</param>
/// <param name="paths">The paths to handle immediately.</param>
internal sealed class StartingHandler(IHttpHandler early, IEnumerable<string> paths) : IHttpHandler
{
    private readonly FrozenSet<string> _paths = paths.ToFrozenSet(StringComparer.Ordinal);
    private readonly TaskCompletionSource _opened = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource<(string Path, IHttpHandler Handler)> _part =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    private volatile IHttpHandler? _all;

    /// <summary>Passes all waiting and future requests to the handler.</summary>
    public void Open(IHttpHandler all)
    {
        _all = all;
        _opened.TrySetResult();
    }

    /// <summary>Serves one path and everything below it, while other requests keep waiting.</summary>
    public void Open(string path, IHttpHandler handler) => _part.TrySetResult((path, handler));

    /// <summary>Fails waiting requests with status 503, because the server is stopping.</summary>
    public void Close() => _opened.TrySetCanceled();

    /// <inheritdoc/>
    public ValueTask HandleAsync(HttpExchange exchange) =>
        _all is { } all ? all.HandleAsync(exchange)
        : _paths.Contains(exchange.Path) ? early.HandleAsync(exchange)
        : WaitAsync(exchange);

    private async ValueTask WaitAsync(HttpExchange exchange)
    {
        // Without a quorum only the part ever opens, so a request that came just before must not wait for the rest.
        Task either = Task.WhenAny(_opened.Task, _part.Task).WaitAsync(exchange.Aborted);
        await either.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (_part.Task.IsCompleted && await _part.Task is var (path, handler)
            && (exchange.Path + "/").StartsWith(path + "/", StringComparison.Ordinal))
        {
            await handler.HandleAsync(exchange);
            return;
        }

        await _opened.Task.WaitAsync(exchange.Aborted).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await (_all is { } all ? all.HandleAsync(exchange) : PlainResponses.Error(exchange, 503,
            "the server stopped before it could respond"));
    }
}
