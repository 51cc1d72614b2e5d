using System.Buffers;
using System.Globalization;
using System.IO.Pipelines;
using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Membership;
using Netcd.Primitives.GoText;
using Netcd.Raft;
using Netcd.Rpc.Http;
using Netcd.Server.Http;
using Netcd.Server.Peers.Calls;
using Netcd.Server.Peers.Links;
using Netcd.Server.Peers.Streams;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Peers.Endpoints;

/// <summary>POST /raft/snapshot: a message behind its length, then a database, which goes to the disk as it comes.</summary>
internal sealed class SnapshotEndpoint(HttpPeerTransport transport) : IHttpHandler
{
    // The v2 tree travels in the message: up to release 3.5 with the keys of clients, so that etcd takes up to 1 TiB.
    private const int MaxMessageSize = 64 << 20;
    private const int MaxMessageSizeWithKeys = 1 << 30;
    private const string UnknownSender = "UNKNOWN_SNAPSHOT_SENDER";

    /// <inheritdoc/>
    public async ValueTask HandleAsync(HttpExchange exchange)
    {
        IPeerHandler handler = transport.Handler!;
        if (exchange.Method != "POST")
        {
            transport.Metrics.SnapshotReceiveFailures.With(UnknownSender).Add();
            await PeerRequest.MethodNotAllowed(exchange, "POST");
            return;
        }

        exchange.ResponseHeaders[PeerHeaders.ClusterId] = MemberIds.ToText(handler.ClusterId);
        if (SenderCheck.Refuse(exchange, transport) is { } refusal)
        {
            transport.Metrics.SnapshotReceiveFailures.With(UnknownSender).Add();
            await PlainResponses.Error(exchange, 412, refusal);
            return;
        }

        SenderCheck.AddAsRemote(exchange, transport);
        exchange.MaxRequestBodySize = null;
        long start = transport.Clock.GetTimestamp();
        using var limit = new CancellationTokenSource(Timeout.InfiniteTimeSpan, transport.Clock);
        using CancellationTokenRegistration aborted = exchange.Aborted.UnsafeRegister(static limit => ((CancellationTokenSource)limit!).Cancel(), limit);
        Message message;
        try
        {
            message = await ReadMessageAsync(exchange.RequestBody, handler.Versions.Storage is null ? MaxMessageSizeWithKeys : MaxMessageSize, limit);
        }
        catch (Exception e)
        {
            transport.Log.Warn("failed to decode Raft message", [.. Sender(handler, 0), ("error", e.Message)]);
            transport.Metrics.ReceivedFailures.With(exchange.RemoteAddress?.ToString() ?? "").Add();
            await FailAsync(exchange, 0, 400, $"failed to decode raft message ({e.Message})");
            return;
        }

        transport.Metrics.ReceivedBytes.With(MemberIds.ToText(message.From)).Add(RaftCodec.SizeOfPeerMessage(message));
        if (message.Type != MessageType.MsgSnap)
        {
            transport.Log.Warn("unexpected Raft message type", [.. Sender(handler, message.From), ("message-type", message.Type.ToString())]);
            await FailAsync(exchange, message.From, 400, "wrong raft message type");
            return;
        }

        await TakeAsync(exchange, handler, message, limit, start);
    }

    private async Task TakeAsync(HttpExchange exchange, IPeerHandler handler, Message message, CancellationTokenSource limit, long start)
    {
        string from = MemberIds.ToText(message.From);
        int size = RaftCodec.SizeOfPeerMessage(message);
        LogField[] fields = [.. Sender(handler, message.From), ("incoming-snapshot-index", (message.Snapshot ?? Snapshot.Empty).Metadata.Index)];
        transport.Log.Info("receiving database snapshot", [.. fields, ("incoming-snapshot-message-size-bytes", size), ("incoming-snapshot-message-size", HumanBytes.Format((ulong)size))]);
        transport.Metrics.SnapshotsReceiving.With(from).Add(1);
        try
        {
            PeerReceipt receipt = await SaveAsync(exchange, handler, message, limit, fields, start);
            if (receipt != PeerReceipt.Accepted)
            {
                transport.Log.Warn("failed to process Raft message", [.. Sender(handler, message.From), ("error", ReceiptText.Of(receipt))]);
                await FailAsync(exchange, message.From, 500, $"failed to process raft message ({ReceiptText.Of(receipt)})");
                return;
            }

            exchange.StatusCode = 204;
            transport.Metrics.SnapshotsReceived.With(from).Add();
            transport.Metrics.SnapshotReceiveSeconds.With(from).Observe(transport.Clock.GetElapsedTime(start).TotalSeconds);
        }
        catch (Exception e)
        {
            transport.Log.Warn("failed to save incoming database snapshot", [.. fields, ("error", e.Message)]);
            await FailAsync(exchange, message.From, 500, $"failed to save KV snapshot ({e.Message})");
        }
        finally
        {
            transport.Metrics.SnapshotsReceiving.With(from).Add(-1);
        }
    }

    private async Task<PeerReceipt> SaveAsync(HttpExchange exchange, IPeerHandler handler, Message message, CancellationTokenSource limit, LogField[] fields, long start)
    {
        if (Open(exchange, handler, message, out PeerReceipt refused) is not { } upload)
        {
            return refused;
        }

        try
        {
            await CopyAsync(exchange.RequestBody, upload, limit);
            long size = upload.Length;
            transport.Metrics.ReceivedBytes.With(MemberIds.ToText(message.From)).Add(size);
            PeerReceipt receipt = upload.Incoming.Complete();
            transport.Log.Info("received and saved database snapshot", [.. fields, ("incoming-snapshot-size-bytes", size), ("incoming-snapshot-size", HumanBytes.Format((ulong)size)), ("download-took", transport.Clock.GetElapsedTime(start))]);
            return receipt;
        }
        finally
        {
            transport.Uploads.Release(upload);
        }
    }

    private SnapshotUpload? Open(HttpExchange exchange, IPeerHandler handler, in Message message, out PeerReceipt refused)
    {
        refused = default;
        string id = exchange.RequestHeaders[SnapshotUpload.IdHeader].ToString();
        string offset = exchange.RequestHeaders[SnapshotUpload.OffsetHeader].ToString();
        if (offset.Length > 0)
        {
            return transport.Uploads.Resume(id, long.Parse(offset, CultureInfo.InvariantCulture))
                ?? throw new InvalidDataException("there is no interrupted upload to resume at this offset");
        }

        if (handler.BeginSnapshot(message, out refused) is not { } incoming)
        {
            return null;
        }

        var upload = new SnapshotUpload(id, incoming);
        transport.Uploads.Replace(upload);
        return upload;
    }

    private async Task<Message> ReadMessageAsync(PipeReader body, int maxSize, CancellationTokenSource limit)
    {
        while (true)
        {
            ReadResult result = await ReadAsync(body, limit);
            ReadOnlySequence<byte> buffer = result.Buffer;
            // Go says only "EOF" where nothing follows: at the start, or right after the length.
            bool endsClean = buffer.Length is 0 or MessageFrame.HeaderSize;
            bool complete = MessageFrame.TryRead(ref buffer, maxSize, out Message message);
            // Bytes behind the message are the next reader's.
            body.AdvanceTo(buffer.Start, complete ? buffer.Start : buffer.End);
            if (complete)
            {
                return message;
            }

            if (result.IsCompleted)
            {
                throw new EndOfStreamException(endsClean ? "EOF" : "unexpected EOF");
            }
        }
    }

    private async Task CopyAsync(PipeReader body, SnapshotUpload upload, CancellationTokenSource limit)
    {
        while (true)
        {
            upload.IsWaiting = true;
            ReadResult result = await ReadAsync(body, limit);
            upload.IsWaiting = false;
            foreach (ReadOnlyMemory<byte> part in result.Buffer)
            {
                upload.Incoming.Write(part.Span);
                upload.Length += part.Length;
            }

            body.AdvanceTo(result.Buffer.End);
            if (result.IsCompleted)
            {
                return;
            }
        }
    }

    private async ValueTask<ReadResult> ReadAsync(PipeReader body, CancellationTokenSource limit)
    {
        limit.CancelAfter(transport.Options.ReadTimeout);
        ReadResult result = await body.ReadAsync(limit.Token);
        limit.CancelAfter(Timeout.InfiniteTimeSpan);
        return result;
    }

    private ValueTask FailAsync(HttpExchange exchange, ulong from, int status, string text)
    {
        transport.Metrics.SnapshotReceiveFailures.With(MemberIds.ToText(from)).Add();
        // What is left of the upload is not worth reading.
        return PeerRequest.ErrorAndClose(exchange, status, text);
    }

    private static LogField[] Sender(IPeerHandler handler, ulong from) =>
        [("local-member-id", MemberIds.ToText(handler.MemberId)), ("remote-snapshot-sender-id", MemberIds.ToText(from))];
}
