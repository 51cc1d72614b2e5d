using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Google.Protobuf;
using Netcd.Client;
using Netcd.Client.Connection;
using Netcd.Client.Kv;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Rpc;

namespace Netcd.Etcdctl.Commands;

/// <summary>
/// A watch of all keys that ends with its connection. The client library's watch would resume silently, even on a
/// cluster that was restored in the meantime and has the same ID and other data at the same revisions.
/// </summary>
internal sealed class UnbrokenWatch : IAsyncDisposable
{
    private const string Method = "/etcdserverpb.Watch/Watch";

    private readonly RawStream _stream;
    private readonly long _id;
    private readonly Channel<WatchResponse> _probes =
        Channel.CreateBounded<WatchResponse>(
            new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    private UnbrokenWatch(RawStream stream, long id) => (_stream, _id) = (stream, id);

    /// <summary>Starts the watch at a revision. The task completes once the server has confirmed it.</summary>
    /// <exception cref="IOException">The server refused the watch.</exception>
    public static async Task<UnbrokenWatch> OpenAsync(EtcdClient client, long revision, CancellationToken cancellation)
    {
        RawStream stream = await client.Raw.OpenAsync(Method, needsLeader: true, cancellation);
        try
        {
            WatchCreateRequest all = new()
            {
                Key = KeyRange.All.Start,
                RangeEnd = KeyRange.All.End,
                StartRevision = revision,
                WatchId = BackupWatch.Id,
            };
            await stream.WriteAsync(new WatchRequest { CreateRequest = all }.ToByteArray());
            WatchResponse created = await NextAsync(stream);
            return created.Canceled ? throw Canceled(created) : new UnbrokenWatch(stream, created.WatchId);
        }
        catch
        {
            await stream.DisposeAsync();
            throw;
        }
    }

    /// <summary>Returns the responses of the watch and of probes. It ends only with an exception.</summary>
    public async IAsyncEnumerable<WatchResponse> ReadAsync([EnumeratorCancellation] CancellationToken cancellation)
    {
        while (true)
        {
            cancellation.ThrowIfCancellationRequested();
            WatchResponse response = await NextAsync(_stream);
            if (response.Created)
            {
                _probes.Writer.TryWrite(response);
                yield return response;
            }
            else if (response.WatchId == _id)
            {
                yield return response.Canceled ? throw Canceled(response) : response;
            }
        }
    }

    /// <summary>
    /// Proves that the server is still the process that confirmed the watch, by a round trip on the same stream.
    /// It needs a running <see cref="ReadAsync"/> and allows one caller at a time.
    /// </summary>
    /// <exception cref="IOException">The watch has ended.</exception>
    public async Task ProbeAsync(CancellationToken cancellation)
    {
        // A server may skip a progress request, but it responds to every request for a watch.
        WatchCreateRequest idle = new() { Key = ByteString.CopyFrom(0), StartRevision = long.MaxValue - 2 };
        await _stream.WriteAsync(new WatchRequest { CreateRequest = idle }.ToByteArray());
        if (!await _probes.Reader.WaitToReadAsync(cancellation))
        {
            throw new IOException("the connection to the cluster was lost during the full copy");
        }

        if (await _probes.Reader.ReadAsync(cancellation) is { Canceled: false } created)
        {
            var cancel = new WatchRequest { CancelRequest = new() { WatchId = created.WatchId } };
            await _stream.WriteAsync(cancel.ToByteArray());
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync()
    {
        _probes.Writer.TryComplete();
        return _stream.DisposeAsync();
    }

    private static async Task<WatchResponse> NextAsync(RawStream stream) =>
        await stream.ReadAsync() is { IsEnd: false } message
            ? WatchResponse.Parser.ParseFrom(message.Payload)
            : throw new IOException("the server ended the watch");

    private static IOException Canceled(WatchResponse response) => new(response.CompactRevision > 0
        ? $"revision {response.CompactRevision} was compacted before the watch reached it"
        : $"the server canceled the watch: {response.CancelReason}");
}
