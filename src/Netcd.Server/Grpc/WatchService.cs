using Netcd.Core.Api;
using Netcd.Core.State.Watch;
using Netcd.Primitives;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Server.Calls;
using Netcd.Server.Refusals;
using Netcd.Telemetry.Failpoints;

namespace Netcd.Server.Grpc;

/// <summary>
/// <c>etcdserverpb.Watch</c>. One task reads the client's requests, one writes what the stream has queued: many messages, one
/// flush. The client's HTTP/2 window is the back-pressure; the stream then parks its watchers.
/// </summary>
/// <param name="watches">Where watches are.</param>
/// <param name="callers">Finds the credentials of calls.</param>
/// <param name="durations">Told how long writing takes; null for nobody.</param>
internal sealed class WatchService(WatchApi watches, CallerAuthenticator callers, WatchSendMetrics? durations)
{
    /// <summary>Logs the watches that are denied, or null for no log.</summary>
    public RefusalLog? Refusals { get; init; }

    /// <summary>Is called for each watch that is refused.</summary>
    public Action<RpcCall, WatchCreateRequest, EtcdError>? Audit { get; init; }

    public void Register(RpcServiceTable table) => table.BidiStream("/etcdserverpb.Watch/Watch", Watch);

    private async ValueTask Watch(RpcCall call)
    {
        using IDisposable? token = callers.HoldToken(call);
        WatchStream stream = watches.Open();
        stream.Connection = ClientAddress.Of(call);

        // Such a notification names no watcher, which ends a program that uses Node's etcd3.
        stream.AcceptsUnrequestedProgress = CallRefusals.IsOfGoClient(call) || CallRefusals.IsOfNetcdClient(call);
        stream.OnStalled = () => call.Abort(RpcStatusCode.Unavailable, "etcdserver: the watch stream is not being read");
        Task writing = WriteAndCloseAsync(call, stream);
        try
        {
            await ReadAsync(call, stream);

            // After a half-close, no read notices that the client leaves, and an idle writer does not either.
            await (call.IsOver ? Task.CompletedTask : writing.WaitAsync(call.Cancellation));
        }
        finally
        {
            watches.Close(stream);
            await writing;
        }
    }

    /// <summary>Until the call is over or the client ends its side; its watches go on after the latter.</summary>
    private async Task ReadAsync(RpcCall call, WatchStream stream)
    {
        while (true)
        {
            await stream.WaitForRoomAsync();
            RpcMessage message = await call.ReadUntilOverAsync();
            if (message.IsEnd)
            {
                return;
            }

            WatchRequest request = WatchRequest.Parser.ParseFrom(message.Payload);
            if (await HandleAsync(call, stream, request) is var error and not EtcdError.None)
            {
                Refusals?.Write(call, request.CreateRequest.Key.Span, error.Message());
                Audit?.Invoke(call, request.CreateRequest, error);
            }
        }
    }

    /// <returns>The reason why a new watch is refused, if it is.</returns>
    private ValueTask<EtcdError> HandleAsync(RpcCall call, WatchStream stream, WatchRequest request)
    {
        using StreamSignal.Hold writer = stream.AnswerHere();
        switch (request.RequestUnionCase)
        {
            case WatchRequest.RequestUnionOneofCase.CreateRequest:
                return watches.CreateAsync(callers.CredentialsOf(call), stream, request.CreateRequest);
            case WatchRequest.RequestUnionOneofCase.CancelRequest:
                stream.Cancel(request.CancelRequest.WatchId);
                break;
            case WatchRequest.RequestUnionOneofCase.ProgressRequest:
                stream.RequestProgress();
                break;
        }

        return new(EtcdError.None);
    }

    private async Task WriteAndCloseAsync(RpcCall call, WatchStream stream)
    {
        await call.SuperviseWriterAsync(WriteAsync(call, stream));

        // The reader may be waiting for room that a failed writer will never make.
        watches.Close(stream);
    }

    private async Task WriteAsync(RpcCall call, WatchStream stream)
    {
        try
        {
            while (await stream.WaitToReadAsync())
            {
                // The reading task resumes this one on a socket thread, and an event may need the disk.
                if (DiskWait.MustLeaveThread && !stream.HasAnswerNext)
                {
                    await DiskWait.LeaveServingThread();
                }

                WatchSendTurn turn = durations?.Begin() ?? default;
                WatchMessage message = default;
                bool isEmpty;
                do
                {
                    await (call.WaitForConnection() ?? Task.CompletedTask);
                    int written = WriteSmall(call, stream, ref message, ref turn, out isEmpty);
                    if (written > 0 || isEmpty)
                    {
                        await call.DrainAsync();
                        continue;
                    }

                    Failpoint.Reach("beforeSendWatchResponse");
                    await call.WriteInPiecesAsync(message.Size, new LargeWatchResponse(call, message));
                    call.Cancellation.ThrowIfCancellationRequested();
                    message = message.Skip(1);
                }
                while (!isEmpty);
                durations?.End(turn);
            }
        }
        catch (Exception e) when (e is WatchResponseLostException or Storage.InvalidDatabaseException)
        {
            // Clients resume their watches after this code.
            throw new RpcException(RpcStatusCode.Internal, e.Message);
        }

        if (stream.Error != EtcdError.None)
        {
            throw new RpcException((RpcStatusCode)stream.Error.Code(), stream.Error.Message());
        }
    }

    /// <summary>Writes responses until the queue is empty or the client has no room for the next one.</summary>
    /// <returns>The number of bytes written.</returns>
    private static int WriteSmall(
        RpcCall call, WatchStream stream, ref WatchMessage message, ref WatchSendTurn turn, out bool isEmpty)
    {
        int written = 0;
        int room = call.SendRoom;
        bool takesOnlyAnswers = DiskWait.MustLeaveThread;
        isEmpty = false;
        while (true)
        {
            if (message.Responses == 0)
            {
                isEmpty = (takesOnlyAnswers && !stream.HasAnswerNext) || !stream.TryReadAlike(out message);
                turn.Add(message);
            }

            if (isEmpty || message.Size is var size && size > room - written)
            {
                return written;
            }

            message = Write(call, message, (int)size, room, ref written);
        }
    }

    /// <summary>Writes the first of several responses, those that are of one size and fit into one flush.</summary>
    /// <returns>The others.</returns>
    private static WatchMessage Write(RpcCall call, in WatchMessage message, int size, int room, ref int unsent)
    {
        int count = message.CountOfSameSize((room - unsent) / (size + RpcCall.MessageGap));
        Failpoint.Reach("beforeSendWatchResponse");
        message.Take(count).WriteAlike(call.BeginMessages(count, size), RpcCall.MessageGap);
        call.EndMessages(count, size);
        unsent += count * (size + RpcCall.MessageGap);
        return message.Skip(count);
    }
}
