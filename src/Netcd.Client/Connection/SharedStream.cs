using System.Threading.Channels;
using Google.Protobuf;
using Netcd.Rpc;

namespace Netcd.Client.Connection;

/// <summary>
/// One stream to the cluster that many share, so that a proxy's or server's limit of streams per connection is no limit of theirs. It is opened
/// when somebody needs it, closed when nobody does, and opened again at another member whenever it ends without having been asked to.
/// </summary>
/// <typeparam name="TRequest">What it sends.</typeparam>
/// <typeparam name="TResponse">What it receives.</typeparam>
internal abstract class SharedStream<TRequest, TResponse>(CallRunner calls, string path, MessageParser<TResponse> parser)
    where TRequest : class, IMessage<TRequest>
    where TResponse : class, IMessage<TResponse>
{
    private ChannelWriter<TRequest>? _outgoing;
    private CancellationTokenSource? _open;
    private CancellationTokenSource? _attempt;

    /// <summary>Why the stream is not open: the last failure since it was; null: none.</summary>
    public RpcException? LastFailure { get; private set; }

    /// <summary>Guards the state of derived classes; the members below that say so are called inside it.</summary>
    protected Lock Gate { get; } = new();

    /// <summary>Set while a response is received, to delay the next read until the task ends. Inside the gate.</summary>
    protected Task ReadyForNext { get; set; } = Task.CompletedTask;

    /// <summary>The client's clock.</summary>
    protected TimeProvider Clock => calls.Clock;

    /// <summary>Whether there is another endpoint to move to.</summary>
    protected bool HasChoice => calls.HasChoice;

    /// <summary>Whether messages can be sent now. Inside the gate.</summary>
    protected bool IsOpen => _outgoing is not null;

    /// <summary>Whether anybody needs the stream. Inside the gate.</summary>
    protected abstract bool IsUsed { get; }

    /// <summary>The stream is open, for the first time or again: whatever is wanted must be asked for anew. Inside the gate.</summary>
    protected abstract void OnOpened();

    /// <summary>A message has come. Inside the gate.</summary>
    /// <returns>Null, or why the stream must be opened again: the server does not accept the client's token any more.</returns>
    protected abstract RpcException? OnReceived(TResponse response);

    /// <summary>No new stream would help: everybody who waits must be told. Inside the gate.</summary>
    protected abstract void OnFailed(Exception reason);

    /// <summary>Runs alongside one open stream until <paramref name="closed"/> is canceled. Outside the gate.</summary>
    protected virtual Task MonitorAsync(MemberStream<TRequest, TResponse> stream, CancellationToken closed) =>
        Task.CompletedTask;

    /// <summary>Whether a failure would come again on a new stream.</summary>
    protected bool IsFinal(RpcException e) => calls.IsFinal(e);

    /// <summary>Sends a message when the stream is open. Inside the gate.</summary>
    protected void Send(TRequest request) => _outgoing?.TryWrite(request);

    /// <summary>Opens the stream if it is needed, closes it if it is not. Inside the gate, after each change of <see cref="IsUsed"/>.</summary>
    protected void Adjust()
    {
        if (IsUsed && _open is null)
        {
            // The loop must get this source and not read the field later. By the time it starts, the stream may have
            // been closed and opened again, and two loops would then serve the newer source.
            var opened = new CancellationTokenSource();
            _open = opened;
            _ = Task.Run(() => KeepOpenAsync(opened));
        }
        else if (!IsUsed && _open is { } open)
        {
            (_open, _outgoing, _attempt) = (null, null, null);
            _ = open.CancelAsync();
        }
    }

    /// <summary>Gives up a stream that is open but silent: the next one is at another member. Inside the gate.</summary>
    protected void Reopen()
    {
        _outgoing = null;
        _ = _attempt?.CancelAsync();
    }

    private async Task KeepOpenAsync(CancellationTokenSource open)
    {
        using (open)
        {
            var pause = new Backoff(calls.Clock);
            while (!open.IsCancellationRequested)
            {
                try
                {
                    await ServeAsync(open, pause).ConfigureAwait(false);
                }
                catch (Exception) when (open.IsCancellationRequested)
                {
                    return;
                }
                catch (Exception e) when (e is RpcException failure ? !calls.IsFinal(failure) : e is OperationCanceledException)
                {
                    LastFailure = e as RpcException ?? LastFailure;
                    using var stop = CancellationTokenSource.CreateLinkedTokenSource(open.Token, calls.Lifetime.Ended);
                    await pause.WaitAsync(stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                }
                catch (Exception e)
                {
                    Fail(open, e);
                    return;
                }
            }
        }
    }

    /// <summary>Opens the stream once and serves it until it ends.</summary>
    /// <exception cref="RpcException">It ended or could not be opened.</exception>
    private async Task ServeAsync(CancellationTokenSource open, Backoff pause)
    {
        using var attempt = CancellationTokenSource.CreateLinkedTokenSource(open.Token);
        MemberStream<TRequest, TResponse> stream = await calls.OpenAsync<TRequest, TResponse>(path, parser, needsLeader: true, attempt.Token).ConfigureAwait(false);
        var outgoing = Channel.CreateUnbounded<TRequest>(new UnboundedChannelOptions { SingleReader = true });
        Task writing = WriteAsync(stream, outgoing.Reader);
        Task monitoring = Task.CompletedTask;
        try
        {
            lock (Gate)
            {
                if (_open != open)
                {
                    return;
                }

                (_outgoing, _attempt) = (outgoing.Writer, attempt);
                OnOpened();
            }

            monitoring = MonitorAsync(stream, attempt.Token);
            while (await stream.ReadAsync().ConfigureAwait(false) is { } response)
            {
                pause.Reset();
                LastFailure = null;
                Task ready;
                lock (Gate)
                {
                    if (_open != open)
                    {
                        return;
                    }

                    if (OnReceived(response) is { } refusal)
                    {
                        throw refusal;
                    }

                    (ready, ReadyForNext) = (ReadyForNext, Task.CompletedTask);
                }

                await ready.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }

            throw new RpcException(RpcStatusCode.Unavailable, "the server ended the stream");
        }
        catch (RpcException e) when (!open.IsCancellationRequested)
        {
            throw stream.Note(e);
        }
        catch (OperationCanceledException) when (!open.IsCancellationRequested)
        {
            // Silent for too long: other calls had better pass it over too.
            stream.PassOver();
            throw;
        }
        finally
        {
            lock (Gate)
            {
                (_outgoing, _attempt) = _open == open ? (null, null) : (_outgoing, _attempt);
            }

            outgoing.Writer.Complete();
            await stream.DisposeAsync().ConfigureAwait(false);
            await writing.ConfigureAwait(false);
            await attempt.CancelAsync().ConfigureAwait(false);
            await monitoring.ConfigureAwait(false);
        }
    }

    private static async Task WriteAsync(MemberStream<TRequest, TResponse> stream, ChannelReader<TRequest> outgoing)
    {
        try
        {
            await foreach (TRequest request in outgoing.ReadAllAsync().ConfigureAwait(false))
            {
                await stream.WriteAsync(request).ConfigureAwait(false);
            }
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException or ObjectDisposedException)
        {
            // Whoever reads the stream learns how it ended.
        }
    }

    private void Fail(CancellationTokenSource open, Exception reason)
    {
        lock (Gate)
        {
            if (_open == open)
            {
                (_open, _outgoing) = (null, null);
                OnFailed(reason);
            }
        }
    }
}
