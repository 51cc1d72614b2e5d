using System.Globalization;
using System.Threading.Channels;
using Netcd.Core.Api;
using Netcd.Core.State.V2;
using Netcd.Rpc.Http;
using Netcd.Server.Classic.V2;
using Netcd.Server.Http;

namespace Netcd.Server.Classic.V1;

/// <summary><c>/v1/watch</c>: the next change at or below a key, or with POST the first one since an index.</summary>
internal sealed class V1WatchHandler(V2Api v2, V2Access access) : IPathHandler
{
    /// <inheritdoc/>
    public async ValueTask HandleAsync(HttpExchange exchange, string path, ReadOnlyMemory<char> query)
    {
        string key = V1Responses.KeyIn(path, "/v1/watch");
        if (exchange.Method is not ("GET" or "POST"))
        {
            await V1Responses.MethodNotAllowed(exchange);
            return;
        }

        if (!access.MayUseKey(exchange, key, isWrite: false, recursive: true))
        {
            await V1Responses.NoCredentials(exchange);
            return;
        }

        ulong since = 0;
        if (exchange.Method == "POST")
        {
            RequestForm form = await RequestForm.ReadAsync(exchange, query);
            if (!ulong.TryParse(form.First("index"), NumberStyles.None, CultureInfo.InvariantCulture, out since))
            {
                await V1Responses.Error(exchange, new V1Error(V1Error.IndexNotANumber, "Watch From Index"));
                return;
            }
        }

        await WatchAsync(exchange, key, since);
    }

    private async ValueTask WatchAsync(HttpExchange exchange, string key, ulong since)
    {
        var wakeUps = Channel.CreateBounded<bool>(new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });
        void Wake() => wakeUps.Writer.TryWrite(true);
        string path = V1Write.PathOf(key);

        // Waiting starts before the look into the past, so nothing falls in between.
        V2Watcher watcher = v2.Store.Watch(path, recursive: true, stream: false, since: 0, Wake).Watcher!;
        try
        {
            V2Event? found = since == 0 ? null : v2.Store.Watches.FindPast(path, past => past.V1Index >= since && past.Action != V2Action.Expire);
            using CancellationTokenRegistration gone = exchange.Aborted.Register(Wake);
            while (found is null && !exchange.Aborted.IsCancellationRequested)
            {
                bool isOver = watcher.End != V2WatchEnd.None;
                if (!watcher.TryTake(out found) && isOver)
                {
                    await V1Responses.Error(exchange, new V1Error(V1Error.WatcherCleared, key));
                    return;
                }

                if (found is null)
                {
                    await wakeUps.Reader.ReadAsync();
                }
            }

            if (found is not null)
            {
                // The caller may have lost its access while it waited.
                await (access.MayUseKey(exchange, key, isWrite: false, recursive: true)
                    ? V1Responses.One(exchange, V1Response.Of(found))
                    : V1Responses.NoCredentials(exchange));
            }
        }
        finally
        {
            watcher.Cancel();
        }
    }
}
