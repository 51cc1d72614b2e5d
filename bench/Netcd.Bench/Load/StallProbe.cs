using System.Diagnostics;
using Google.Protobuf;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Rpc.Client;

namespace Netcd.Bench;

/// <summary>A reader and a writer that ask all the time, to see how long the server keeps one request waiting while it does something else.</summary>
internal sealed class StallProbe : IDisposable
{
    private static readonly TimeSpan BetweenRequests = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan WarmUp = TimeSpan.FromMilliseconds(500);
    private static readonly ByteString Key = ByteString.CopyFromUtf8("probe");

    private readonly RpcChannel _reader;
    private readonly RpcChannel _writer;
    private readonly CancellationTokenSource _end = new();
    private Task<LoadResult> _read = Task.FromResult(LoadResult.None);
    private Task<LoadResult> _write = Task.FromResult(LoadResult.None);
    private long _from;

    private StallProbe(ServerUnderTest server)
    {
        _reader = new RpcChannel(server.EndPoint);
        _writer = new RpcChannel(server.EndPoint);
    }

    /// <summary>Starts asking, and counting once both connections are warm; a request under way at that moment counts.</summary>
    public static async Task<StallProbe> StartAsync(ServerUnderTest server)
    {
        var probe = new StallProbe(server) { _from = long.MaxValue };
        probe._write = Task.Run(() => probe.AskAsync(probe._writer, "KV/Put", new PutRequest { Key = Key, Value = Key }));
        probe._read = Task.Run(() => probe.AskAsync(probe._reader, "KV/Range", new RangeRequest { Key = Key }));
        await Task.Delay(WarmUp);
        Volatile.Write(ref probe._from, Stopwatch.GetTimestamp());
        return probe;
    }

    /// <summary>Stops and returns the waits of linearizable reads and of puts.</summary>
    public async Task<(LoadResult Read, LoadResult Write)> StopAsync()
    {
        await _end.CancelAsync();
        return (await _read, await _write);
    }

    /// <summary>Whether the server gave up waiting for a request.</summary>
    public static bool IsTimeout(RpcException error) =>
        error.Message.StartsWith("etcdserver: request timed out", StringComparison.Ordinal);

    public void Dispose()
    {
        _end.Cancel();
        _reader.Dispose();
        _writer.Dispose();
        _end.Dispose();
    }

    private async Task<LoadResult> AskAsync(RpcChannel channel, string method, IMessage request)
    {
        byte[] body = request.ToByteArray();
        var waits = new List<double>();
        while (!_end.IsCancellationRequested || waits.Count == 0)
        {
            long sent = Stopwatch.GetTimestamp();
            try
            {
                await channel.UnaryAsync($"/etcdserverpb.{method}", body);
            }
            catch (RpcException e) when (IsTimeout(e))
            {
                // The timeout is the stall to be measured. etcd reaches it when a defragmentation takes seven seconds.
            }

            if (Stopwatch.GetTimestamp() >= Volatile.Read(ref _from))
            {
                waits.Add(Stopwatch.GetElapsedTime(sent).TotalMilliseconds);
            }

            await Task.Delay(BetweenRequests);
        }

        return LoadResult.Of(waits);
    }
}
