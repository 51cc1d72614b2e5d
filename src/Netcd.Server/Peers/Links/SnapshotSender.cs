using System.Globalization;
using System.Net;
using Netcd.Core.Replication.Peers;
using Netcd.Primitives;
using Netcd.Primitives.GoText;
using Netcd.Raft;
using Netcd.Server.Peers.Calls;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Peers.Links;

/// <summary>Sends snapshots to a peer, each on a task of its own. Thread-safe.</summary>
internal sealed class SnapshotSender(LinkContext context)
{
    // A smaller database is sent again, and indexed, sooner than the receiver is asked.
    private const long ResumableBytes = 8 << 20;

    private static readonly TimeSpan AskInterval = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private readonly HashSet<Task> _sending = [];
    private readonly CancellationTokenSource _stop = new();

    /// <summary>Sends a snapshot, reports how it went and disposes it.</summary>
    public void Send(OutgoingSnapshot snapshot)
    {
        lock (_lock)
        {
            Task sending = Task.Run(() => SendAsync(snapshot)).Observe(context.Log, "snapshot sender");
            _sending.Add(sending);
            sending.ContinueWith(Forget, TaskScheduler.Default);
        }
    }

    /// <summary>Cuts what is being sent and waits for its end.</summary>
    public async Task StopAsync()
    {
        await _stop.CancelAsync();
        Task[] sending;
        lock (_lock)
        {
            sending = [.. _sending];
        }

        await Task.WhenAll(sending);
    }

    private void Forget(Task sent)
    {
        lock (_lock)
        {
            _sending.Remove(sent);
        }
    }

    private async Task SendAsync(OutgoingSnapshot snapshot)
    {
        using OutgoingSnapshot owned = snapshot;
        long start = context.Clock.GetTimestamp();
        string url = context.Urls.Pick();
        long size = RaftCodec.SizeOfPeerMessage(snapshot.Message) + snapshot.Database.Size;
        LogField[] fields =
        [
            ("snapshot-index", snapshot.Message.Snapshot!.Metadata.Index), ("remote-peer-id", context.PeerText),
            ("bytes", size), ("size", HumanBytes.Format((ulong)size)),
        ];
        context.Log.Info("sending database snapshot", fields);
        context.Metrics.SnapshotsSending.With(context.PeerText).Add(1);
        string? failure;
        try
        {
            failure = await UploadAsync(url, snapshot, fields);
        }
        catch (Exception e)
        {
            failure = _stop.IsCancellationRequested ? "stopped" : FailureText.Of(e);
        }

        context.Metrics.SnapshotsSending.With(context.PeerText).Add(-1);
        if (failure is not null)
        {
            Fail(url, failure, fields);
            return;
        }

        context.Status.Activate();
        context.Handler.ReportSnapshot(context.PeerId, succeeded: true);
        context.Log.Info("sent database snapshot", fields);
        context.SentBytes.Add(size);
        context.Metrics.SnapshotsSent.With(context.PeerText).Add();
        context.Metrics.SnapshotSendSeconds.With(context.PeerText).Observe(context.Clock.GetElapsedTime(start).TotalSeconds);
    }

    /// <summary>Posts until the receiver answers, or an attempt brings it no further.</summary>
    private async Task<string?> UploadAsync(string url, OutgoingSnapshot snapshot, LogField[] fields)
    {
        string? id = snapshot.Database.Size < ResumableBytes ? null : Guid.NewGuid().ToString("N");
        if (id is not null && snapshot.KeyIndex is not null && await AcceptsKeyIndexAsync(url, id))
        {
            await DiskWait.LeaveServingThread();
            snapshot.IncludeKeyIndex();
        }

        for (long offset = 0; ;)
        {
            var content = new SnapshotContent(snapshot, offset);
            try
            {
                return await PostAsync(url, content, id, offset);
            }
            catch (Exception e) when (id is not null && content.HasBegun && !_stop.IsCancellationRequested)
            {
                long arrived = await AskProgressAsync(url, id);
                if (arrived <= offset || arrived > snapshot.Size)
                {
                    throw;
                }

                offset = arrived;
                context.Log.Info("resuming database snapshot", [.. fields, ("offset", offset), ("error", FailureText.Of(e))]);
            }
        }
    }

    /// <returns>Bytes that the receiver has kept; 0 when it does not say.</returns>
    private async Task<long> AskProgressAsync(string url, string id)
    {
        for (long began = context.Clock.GetTimestamp(); context.Clock.GetElapsedTime(began) < ResumableUploads.Patience; await Task.Delay(AskInterval, context.Clock, _stop.Token))
        {
            using HttpResponseMessage? response = await TryAskAsync(url, id);
            if (response is { StatusCode: not HttpStatusCode.Conflict })
            {
                return response.Headers.TryGetValues(SnapshotUpload.OffsetHeader, out var values) ? long.Parse(values.First(), CultureInfo.InvariantCulture) : 0;
            }
        }

        return 0;
    }

    private async Task<bool> AcceptsKeyIndexAsync(string url, string id)
    {
        using HttpResponseMessage? response = await TryAskAsync(url, id);
        return response?.Headers.Contains(SnapshotUpload.KeyIndexHeader) == true;
    }

    private async Task<HttpResponseMessage?> TryAskAsync(string url, string id)
    {
        using HttpRequestMessage request = PeerHttpClient.Request(HttpMethod.Get, url, SnapshotUpload.ProgressPath);
        request.Headers.Add(SnapshotUpload.IdHeader, id);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        limit.CancelAfter(AnswerLimit);
        try
        {
            return await context.Http.SendAsync(request, limit.Token);
        }
        catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException)
        {
            context.Log.Debug(
                "failed to query the progress of a snapshot upload",
                [("remote-peer-id", context.PeerText), ("error", FailureText.Of(e))]);
            return null;
        }
    }

    private async Task<string?> PostAsync(string url, SnapshotContent content, string? id, long offset)
    {
        using HttpRequestMessage request = PeerHttpClient.Request(HttpMethod.Post, url, "/raft/snapshot");
        PeerHeaders.AddSender(request.Headers, context.Handler);
        if (id is not null)
        {
            request.Headers.Add(SnapshotUpload.IdHeader, id);
        }

        if (offset > 0)
        {
            request.Headers.Add(SnapshotUpload.OffsetHeader, offset.ToString(CultureInfo.InvariantCulture));
        }

        request.Content = content;
        using HttpResponseMessage response = await context.Http.SendAsync(request, _stop.Token);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token);
        limit.CancelAfter(AnswerLimit);
        return await PeerResponse.CheckPostAsync(response, context.PeerText, context.Handler, context.Log, limit.Token);
    }

    private void Fail(string url, string failure, LogField[] fields)
    {
        context.Log.Warn("failed to send database snapshot", [.. fields, ("error", failure)]);
        context.Urls.Unreachable(url);
        context.Status.Deactivate("post", "sendMsgSnap", failure);
        context.Handler.ReportUnreachable(context.PeerId);
        context.Handler.ReportSnapshot(context.PeerId, succeeded: false);
        context.SentFailures.Add();
        context.Metrics.SnapshotSendFailures.With(context.PeerText).Add();
        if (failure == PeerResponse.MemberRemoved)
        {
            context.Handler.OnRemoved(context.PeerId);
        }
    }
}
