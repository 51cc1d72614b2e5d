using Google.Protobuf;
using Netcd.Client.Kv;
using Netcd.Diagnosis.Answers;
using Netcd.Protocol.Rpc;
using Netcd.WebConsole.Answers;
using Netcd.WebConsole.Http;
using Netcd.WebConsole.Sessions;
using Netcd.WebConsole.Values;

namespace Netcd.WebConsole.Keys;

/// <summary>The calls about keys.</summary>
internal static class KeyCalls
{
    /// <summary>etcd takes 1.5 MiB in a request; base64 and JSON make it longer. Servers may be set to take more.</summary>
    private const int LongestWrite = 32 << 20;

    private const int LongestDecode = 6 << 20;
    private const int PreviewBytes = 320;
    private const int MaxPreviews = 200;
    private const int MaxPreviewedBytes = 80 << 20;

    /// <summary><c>GET keys</c>.</summary>
    public static async ValueTask ListAsync(ConsoleExchange exchange, Viewer viewer) =>
        await exchange.WriteAsync(await ReadLevelAsync(exchange, viewer));

    /// <summary><c>GET keys?values=1</c>. etcd returns only whole values, so they are read one at a time.</summary>
    public static async Task<IAnswer> ListWithValuesAsync(ConsoleExchange exchange, Viewer viewer)
    {
        LevelAnswer level = await ReadLevelAsync(exchange, viewer);
        LevelEntry[] entries = [.. level.Entries];
        for (long i = 0, bytes = 0; i < Math.Min(entries.Length, MaxPreviews) && bytes < MaxPreviewedBytes; i++)
        {
            var read = new RangeRequest { Key = ByteString.CopyFrom(entries[i].Key), Serializable = true };
            if (!entries[i].IsPrefix && (await viewer.Client.Kv.GetAsync(read, exchange.Aborted)).Kvs is [var pair])
            {
                bytes += pair.Value.Length;
                byte[] start = [.. pair.Value.Take(PreviewBytes)];
                entries[i] = entries[i] with { Size = pair.Value.Length, ValueStart = start };
            }
        }

        return level with { Entries = entries };
    }

    private static async Task<LevelAnswer> ReadLevelAsync(ConsoleExchange exchange, Viewer viewer)
    {
        var query = new Query(exchange.Query);
        var keys = new PermittedKeys(new KeyReader(viewer.Client), await viewer.Access.ReadAsync(exchange.Aborted));
        ByteString separator = ByteString.CopyFromUtf8(query.Text("separator") ?? "/");
        return await keys.ReadAsync(
            query.Bytes("prefix"), separator, query.Bytes("after"), query.Limit(200, 1000), exchange.Aborted);
    }

    /// <summary><c>GET search</c>.</summary>
    public static async Task<IAnswer> SearchAsync(ConsoleExchange exchange, Viewer viewer)
    {
        var query = new Query(exchange.Query);
        string text = query.Text("q") is { Length: > 0 } q ? q : throw ConsoleException.Invalid("There is nothing to search for.", "Send it as q=TEXT.");
        IReadOnlyList<KeyRange> ranges = await RangesAsync(exchange, viewer);

        // The scan reads local data, which is current once a linearizable read has succeeded.
        var reader = new KeyReader(viewer.Client);
        if (ranges is [var first, ..])
        {
            await reader.GetAsync(new RangeRequest { Key = first.Start, CountOnly = true }, exchange.Aborted);
        }

        SearchAnswer found = await KeySearch.FindAsync(
            viewer.Client.Kv, text, ranges, query.Bytes("after"), query.Limit(100, 1000), exchange.Aborted);
        return found with { IsLocal = reader.IsLocal };
    }

    /// <summary><c>GET key</c>.</summary>
    public static async ValueTask ReadAsync(ConsoleExchange exchange, Viewer viewer)
    {
        var query = new Query(exchange.Query);
        long revision = query.Number("revision") ?? 0;
        bool reveals = query.Number("reveal") > 0;
        await exchange.WriteAsync(
            await new KeyApi(viewer).ReadAsync(query.NeededBytes("key"), revision, reveals, exchange.Aborted)
            ?? throw ConsoleException.NotFound(
                revision == 0 ? "The key does not exist." : $"The key did not exist at revision {revision}.",
                "Its history may show earlier values."));
    }

    /// <summary>Handles <c>POST decode</c>, with which the page compares Kubernetes objects.</summary>
    public static async Task<IAnswer> DecodeAsync(ConsoleExchange exchange, Viewer viewer)
    {
        if ((await viewer.Access.ReadAsync(exchange.Aborted)).NeedsLogin)
        {
            throw ConsoleException.Unauthenticated("This cluster requires authentication.");
        }

        // The caller has sent the whole value, so hiding the data of a Secret would protect nothing.
        PutKeyRequest request = await exchange.ReadAsync(LongestDecode, PutKeyRequest.Of);
        return KubernetesValue.Decode(request.Value, reveals: true, isForDiff: true)
            ?? throw ConsoleException.Invalid("The value is not a Kubernetes object.", "Send it as base64 in value.");
    }

    /// <summary><c>PUT key</c>.</summary>
    public static async ValueTask WriteAsync(ConsoleExchange exchange, Viewer viewer, ulong? maxRequestBytes)
    {
        PutKeyRequest request = await exchange.ReadAsync(LongestWrite, PutKeyRequest.Of);
        if (await new KeyApi(viewer).WriteAsync(request, maxRequestBytes, exchange.Aborted) is { } revision)
        {
            await exchange.WriteAsync(new WrittenAnswer(revision));
        }
        else
        {
            await RefuseAsync(exchange, viewer, ByteString.CopyFrom(request.Key));
        }
    }

    /// <summary><c>DELETE key</c>.</summary>
    public static async ValueTask DeleteAsync(ConsoleExchange exchange, Viewer viewer)
    {
        var query = new Query(exchange.Query);
        ByteString key = query.NeededBytes("key");
        if (await new KeyApi(viewer).DeleteAsync(key, query.Number("ifRevision"), exchange.Aborted) is { } done)
        {
            await exchange.WriteAsync(done);
        }
        else
        {
            await RefuseAsync(exchange, viewer, key);
        }
    }

    /// <summary><c>GET history</c>.</summary>
    public static async Task<IAnswer> HistoryAsync(ConsoleExchange exchange, Viewer viewer) =>
        await new KeyHistory(viewer.Client, viewer.Insight)
            .ReadAsync(new Query(exchange.Query).NeededBytes("key"), exchange.Aborted);

    /// <summary><c>GET deleted</c>.</summary>
    public static async Task<IAnswer> DeletedAsync(ConsoleExchange exchange, Viewer viewer)
    {
        IReadOnlyList<KeyRange> ranges = await RangesAsync(exchange, viewer);
        var query = new Query(exchange.Query);
        int limit = query.Limit(200, 1000);
        int perDeletion = query.Number("perDeletion") is > 0 and <= 1000 and var most ? (int)most : int.MaxValue;
        long before = query.Number("before") is > 1 and var given ? given : long.MaxValue;
        return await new KeyHistory(viewer.Client, viewer.Insight)
            .FindDeletedAsync(ranges, before, limit, perDeletion, exchange.Aborted);
    }

    /// <summary><c>GET watch</c>.</summary>
    public static async ValueTask WatchAsync(ConsoleExchange exchange, Viewer viewer, CancellationToken stopping)
    {
        var feed = new WatchFeed(viewer.Client, viewer.Insight, viewer.SignedOut, stopping);
        long from = new Query(exchange.Query).Number("from") ?? 0;
        await feed.SendAsync(exchange, await RangesAsync(exchange, viewer), from);
    }

    /// <summary>Returns the parts of the request's prefix that the user may read.</summary>
    private static async Task<IReadOnlyList<KeyRange>> RangesAsync(ConsoleExchange exchange, Viewer viewer) =>
        (await viewer.Access.ReadAsync(exchange.Aborted)).RangesOf(new Query(exchange.Query).Bytes("prefix"));

    private static async ValueTask RefuseAsync(ConsoleExchange exchange, Viewer viewer, ByteString key)
    {
        KeyAnswer? current = await new KeyApi(viewer).ReadAsync(key, 0, reveals: false, exchange.Aborted);
        string what = current is null ? "The key was deleted after you read it." : "The key changed after you read it.";
        await exchange.WriteAsync(new ConflictAnswer(what, "Compare both values, then write again.", "conflict", current), 409);
    }
}
