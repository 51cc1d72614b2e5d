using Google.Protobuf;
using Netcd.Protocol.Rpc;

namespace Netcd.Bench;

/// <summary>Watch streams with many watchers.</summary>
internal sealed class WatchStreams : IDisposable
{
    private readonly BulkConnection[] _connections;
    private readonly WatchStream[] _streams;

    private WatchStreams(BulkConnection[] connections, WatchStream[] streams, int watchers)
    {
        _connections = connections;
        _streams = streams;
        WatchersPerStream = watchers;
    }

    /// <summary>Watchers on each stream.</summary>
    public int WatchersPerStream { get; }

    /// <summary>Watchers of all streams.</summary>
    public int Watchers => _streams.Length * WatchersPerStream;

    /// <summary>A stream by its number.</summary>
    public WatchStream this[int stream] => _streams[stream];

    /// <summary>Opens streams whose watchers all watch one key.</summary>
    public static Task<WatchStreams> OpenAsync(ServerUnderTest server, ByteString key, int connections, int streams, int watchers) =>
        OpenAsync(server, _ => new WatchCreateRequest { Key = key }, connections, streams, watchers);

    /// <summary>Opens streams and creates their watchers, which are numbered through all streams.</summary>
    public static async Task<WatchStreams> OpenAsync(ServerUnderTest server, Func<int, WatchCreateRequest> create, int connections, int streams, int watchers)
    {
        BulkConnection[] opened = [.. Enumerable.Range(0, connections).Select(_ => new BulkConnection(server.EndPoint))];
        WatchStream[] all = [.. Enumerable.Range(0, streams).Select(s => new WatchStream(opened[s % connections]))];
        Array.ForEach(opened, static connection => connection.Start());
        foreach ((int number, WatchStream stream) in all.Index())
        {
            await stream.CreateAsync(watcher => create((number * watchers) + watcher), watchers);
        }

        return new WatchStreams(opened, all, watchers);
    }

    /// <summary>Waits until each stream has had a number of events more.</summary>
    /// <param name="events">Events to wait for on each stream.</param>
    /// <param name="arrived">Called for each response; streams call at the same time.</param>
    public Task ReceiveAsync(int events, Action? arrived = null) => Task.WhenAll(_streams.Select(stream => stream.ReceiveAsync(events, arrived)));

    public void Dispose() => Array.ForEach(_connections, static connection => connection.Dispose());
}
