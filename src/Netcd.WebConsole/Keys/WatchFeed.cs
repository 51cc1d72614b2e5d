using System.Text;
using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.Client.Watch;
using Netcd.Diagnosis.Answers;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using Netcd.WebConsole.Answers;
using Netcd.WebConsole.Cluster;
using Netcd.WebConsole.Http;

namespace Netcd.WebConsole.Keys;

/// <summary>Sends changes as they happen, as server-sent events.</summary>
/// <param name="client">Makes the calls.</param>
/// <param name="insight">Knows the times of revisions, or is null.</param>
/// <param name="signedOut">Ends the feed when the viewer's session ends.</param>
/// <param name="stopping">Ends the feed when the server begins to stop.</param>
internal sealed class WatchFeed(
    EtcdClient client, IMemberInsight? insight, CancellationToken signedOut, CancellationToken stopping)
{
    private static readonly TimeSpan SignOfLife = TimeSpan.FromSeconds(15);

    /// <summary>The cluster's revision when the feed began. Changes up to it are delivered late.</summary>
    private long _openedAt;

    /// <summary>Sends until the client leaves.</summary>
    /// <param name="exchange">The request.</param>
    /// <param name="ranges">The keys to watch. Changes of different ranges may arrive out of order.</param>
    /// <param name="from">First revision; 0: from now on.</param>
    /// <exception cref="Rpc.RpcException">The cluster does not answer, or the keys are not for this user.</exception>
    /// <exception cref="ConsoleException">The cluster has no quorum.</exception>
    public async ValueTask SendAsync(ConsoleExchange exchange, IReadOnlyList<KeyRange> ranges, long from)
    {
        var reader = new KeyReader(client);
        var requests = new List<WatchCreateRequest>();
        foreach ((EtcdBytes key, EtcdBytes end) in ranges)
        {
            // A refusal has a status of its own only before the stream begins.
            var count = new RangeRequest { Key = key, RangeEnd = end, CountOnly = true };
            long now = (await reader.GetAsync(count, exchange.Aborted)).Header.Revision;
            _openedAt = now;
            from = reader.IsLocal ? throw ConsoleException.NeedsQuorum("Changes") : from > 0 ? from : now + 1;
            requests.Add(new() { Key = key, RangeEnd = end, PrevKv = true, Fragment = true, StartRevision = from });
        }

        // A client that loses the stream before its first event resumes from here.
        exchange.SetHeader("X-Netcd-Console-From", $"{from}");
        await exchange.BeginAsync("text/event-stream");
        try
        {
            await exchange.SendAsync(": open\n\n"u8.ToArray());
            await CopyAsync(exchange, requests);
        }
        catch (Exception e) when (signedOut.IsCancellationRequested && e is not IOException)
        {
            var ended = new ErrorAnswer("Your session has ended.", "Sign in again.", "unauthenticated");
            await exchange.SendAsync(EventOf("ended", ended));
        }
        catch (WatchCompactedException e)
        {
            await exchange.SendAsync(EventOf("compacted", new CompactedAnswer(e.CompactRevision)));
        }
        catch (Exception e) when (e is OperationCanceledException or IOException)
        {
            return;
        }
        catch (Exception e) when (e is WatchCanceledException or Rpc.RpcException)
        {
            await exchange.SendAsync(EventOf("ended", new ErrorAnswer(e.Message, "Reload the page.", "unavailable")));
        }
    }

    private async Task CopyAsync(ConsoleExchange exchange, List<WatchCreateRequest> requests)
    {
        using var left = CancellationTokenSource.CreateLinkedTokenSource(exchange.Aborted, signedOut, stopping);
        IAsyncEnumerator<WatchResponse>[] watches =
        [
            .. requests.Select(request => client.Watch.WatchAsync(request, cancellation: left.Token))
                .Select(watch => watch.GetAsyncEnumerator(left.Token)),
        ];
        Task<bool>[] next = [.. watches.Select(static watch => watch.MoveNextAsync().AsTask())];
        try
        {
            while (true)
            {
                Task silence = Task.Delay(SignOfLife, client.Options.Clock, left.Token);
                if (await Task.WhenAny([.. next, silence]) == silence)
                {
                    left.Token.ThrowIfCancellationRequested();
                    await exchange.SendAsync(": still here\n\n"u8.ToArray());
                }

                foreach (int i in Enumerable.Range(0, next.Length).Where(i => next[i].IsCompleted))
                {
                    if (!await next[i])
                    {
                        return;
                    }

                    foreach (Event change in watches[i].Current.Events)
                    {
                        signedOut.ThrowIfCancellationRequested();
                        await exchange.SendAsync(EventOf("change", Of(change)));
                    }

                    next[i] = watches[i].MoveNextAsync().AsTask();
                }
            }
        }
        finally
        {
            await left.CancelAsync();
            await ((Task)Task.WhenAll(next)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            foreach (IAsyncEnumerator<WatchResponse> watch in watches)
            {
                await watch.DisposeAsync();
            }
        }
    }

    private WatchEventAnswer Of(Event change)
    {
        long revision = change.Kv.ModRevision;
        DateTimeOffset? at = revision > _openedAt ? client.Options.Clock.GetUtcNow() : insight?.TimeOf(revision);
        bool isPut = change.Type == Event.Types.EventType.Put;
        return new WatchEventAnswer(
            revision,
            isPut ? "put" : "delete",
            change.Kv.Key.ToByteArray(),
            isPut ? change.Kv.Value.ToByteArray() : null,
            change.PrevKv?.Value.ToByteArray(),
            LeaseIds.ToText(change.Kv.Lease))
        {
            At = at?.ToUnixTimeMilliseconds(),
        };
    }

    private static byte[] EventOf(string name, IAnswer data) =>
        [.. Encoding.UTF8.GetBytes($"event: {name}\ndata: "), .. JsonProperties.BytesOf(data).Span, .. "\n\n"u8];
}
