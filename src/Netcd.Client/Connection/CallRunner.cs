using Google.Protobuf;
using Netcd.Protocol.Errors;
using Netcd.Rpc;
using Netcd.Rpc.Client;

namespace Netcd.Client.Connection;

/// <summary>Makes calls: picks the member, adds the token, repeats what may be repeated, within the time limit.</summary>
internal sealed class CallRunner : IDisposable
{
    // A new token is not known at once to members that are behind, and costs the server a hash that is meant to be slow.
    private const int MostRefusals = 20;
    private const int RefusalsPerToken = 5;

    // The limit of gRPC's retry design. Retrying for the whole timeout would add to the overload.
    private const int MaxOverloadAttempts = 5;

    private static readonly TimeSpan RepeatDelay = TimeSpan.FromMilliseconds(25);
    private static readonly TimeSpan ProbeTimeout = TimeSpan.FromSeconds(10);

    private readonly EtcdClientOptions _options;
    private readonly MemberSet _members;
    private readonly AuthTokenSource? _tokens;
    private readonly TimeSpan? _timeout;

    public CallRunner(EtcdClientOptions options)
    {
        _options = options;
        _timeout = options.RequestTimeout;
        options.Validate();
        _members = new MemberSet(
            options.EndpointsOrDefault, endpoint => ChannelSettings.For(options, endpoint), options.Clock);
        _tokens = AuthTokenSource.For(options, this);
    }

    private CallRunner(CallRunner original, AuthTokenSource? tokens, TimeSpan? timeout) =>
        (_options, _members, _tokens, _timeout) = (original._options, original._members, tokens, timeout);

    /// <summary>Time for waits and timers of the streams.</summary>
    public TimeProvider Clock => _options.Clock;

    /// <summary>Ends when the client is disposed.</summary>
    public ClientLifetime Lifetime => _members.Lifetime;

    /// <summary>Limit per call; null for none.</summary>
    public TimeSpan? Limit => _timeout;

    /// <summary>Whether there is more than one endpoint.</summary>
    public bool HasChoice => _members.HasChoice;

    /// <summary>Whether any member responds.</summary>
    public EtcdConnectionState State => _members.State;

    /// <inheritdoc cref="EtcdClientOptions.PacesWatches"/>
    public bool PacesWatches => _options.PacesWatches;

    private bool NeedsLeader { get; init; }

    /// <summary>Returns a view whose unary calls fail at a member that has no leader.</summary>
    public CallRunner RequiringLeader() => new(this, _tokens, _timeout) { NeedsLeader = true };

    /// <summary>The same connections with another limit per call.</summary>
    public CallRunner WithTimeout(TimeSpan? timeout) => new(this, _tokens, timeout);

    /// <summary>The same connections on behalf of somebody else.</summary>
    /// <param name="token">The token; empty: none.</param>
    public CallRunner WithToken(string token) => new(this, token.Length == 0 ? null : new AuthTokenSource(token), _timeout);

    /// <summary>Talks to these members from now on; open calls go on.</summary>
    /// <exception cref="ArgumentException">There is no endpoint, or one has a form or scheme that is not known.</exception>
    public void UseEndpoints(IReadOnlyList<string> endpoints) => _members.Replace(endpoints);

    /// <summary>Fetches the token.</summary>
    public async Task LogInAsync(CancellationToken cancellation)
    {
        if (_tokens is not null)
        {
            await _tokens.GetAsync().WaitAsync(cancellation).ConfigureAwait(false);
        }
    }

    /// <inheritdoc cref="EtcdClient.GetTokenAsync"/>
    public Task<string> GetTokenAsync() => _tokens?.GetAsync() ?? Task.FromResult("");

    /// <summary>A call with one request and one response.</summary>
    /// <exception cref="RpcException">It failed.</exception>
    /// <exception cref="OperationCanceledException">The caller gave it up.</exception>
    public Task<TResponse> CallAsync<TRequest, TResponse>(string path, TRequest request, MessageParser<TResponse> parser, Repeat repeat, CancellationToken cancellation)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse> =>
        TellAsync(path, () => RunAsync(path, (channel, options) => channel.UnaryAsync(path, request, parser, options), repeat, _tokens, cancellation));

    /// <summary>A call as bytes.</summary>
    /// <inheritdoc cref="CallAsync{TRequest, TResponse}"/>
    public Task<byte[]> CallAsync(string path, ReadOnlyMemory<byte> request, Repeat repeat, CancellationToken cancellation) =>
        TellAsync(path, () => RunAsync(path, (channel, options) => channel.UnaryAsync(path, request, options), repeat, _tokens, cancellation));

    /// <summary>A call that is allowed without a token.</summary>
    public Task<TResponse> WithoutTokenAsync<TRequest, TResponse>(string path, TRequest request, MessageParser<TResponse> parser)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse> =>
        RunAsync(path, (channel, options) => channel.UnaryAsync(path, request, parser, options), Repeat.IfUnavailable, null, CancellationToken.None);

    /// <summary>Opens a stream at the next usable member. The stream's first message may find the member unreachable.</summary>
    /// <param name="path">Wire path.</param>
    /// <param name="parser">Reads responses.</param>
    /// <param name="needsLeader">Whether a member that has lost the leader shall end the stream.</param>
    /// <param name="cancellation">Ends the stream.</param>
    public async Task<MemberStream<TRequest, TResponse>> OpenAsync<TRequest, TResponse>(
        string path, MessageParser<TResponse> parser, bool needsLeader, CancellationToken cancellation)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse>
    {
        (Member member, string token, RpcCallOptions options) = await NextAsync(needsLeader, cancellation).ConfigureAwait(false);
        return new MemberStream<TRequest, TResponse>(member.Channel.OpenStream<TRequest, TResponse>(path, parser, options), this, member, path, token);
    }

    /// <summary>Opens a stream of bytes, as <see cref="OpenAsync{TRequest, TResponse}"/> does one of messages.</summary>
    public async Task<RawStream> OpenAsync(string path, bool needsLeader, CancellationToken cancellation)
    {
        (Member member, string token, RpcCallOptions options) = await NextAsync(needsLeader, cancellation).ConfigureAwait(false);
        return new(member.Channel.OpenStream(path, options), member, failure => Failed(member, path, token, failure));
    }

    /// <summary>
    /// Returns whether a member responds at all. The call has no token, because an error is a response too. While
    /// the probe is pending the member counts as silent, so other calls avoid it.
    /// </summary>
    public async Task<bool> ProbeAsync(Member member)
    {
        try
        {
            await member.CallAsync(
                static (channel, options) =>
                    channel.UnaryAsync("/etcdserverpb.Maintenance/Status", ReadOnlyMemory<byte>.Empty, options),
                new RpcCallOptions { Timeout = ProbeTimeout },
                needsQuorum: false).ConfigureAwait(false);
            return true;
        }
        catch (RpcException e)
        {
            return e.Code is not (RpcStatusCode.DeadlineExceeded or RpcStatusCode.Unavailable);
        }
        catch (Exception e) when (e is ObjectDisposedException or OperationCanceledException)
        {
            return false;
        }
    }

    /// <summary>
    /// Whether a stream that ended so would end in the same way again: the server has looked at the request and refused it. Everything else
    /// (members that go away, proxies that end or reset what they think idle) is a reason to open it again. Where no member was ever reached,
    /// a lasting failure of the connection counts too; later the owner counts on the stream, and certificates get renewed.
    /// </summary>
    public bool IsFinal(RpcException e) => e.Code switch
    {
        _ when CanTryAnother(e) => false,
        RpcStatusCode.Unauthenticated or RpcStatusCode.InvalidArgument =>
            !AuthTokenSource.CanRetry(_tokens, e) && _tokens?.MayBeRotating(e) != true,
        RpcStatusCode.ResourceExhausted => e.Message.Contains("larger than max", StringComparison.Ordinal),
        RpcStatusCode.NotFound or RpcStatusCode.AlreadyExists or RpcStatusCode.PermissionDenied or RpcStatusCode.FailedPrecondition
            or RpcStatusCode.OutOfRange or RpcStatusCode.Unimplemented or RpcStatusCode.DataLoss => true,
        _ => _members.IsHopeless && !_members.WasReached,
    };

    /// <summary>Notes the failure of a stream that its owner will open again.</summary>
    public void Failed(Member member, string path, string token, RpcException failure)
    {
        member.NoteEnd(failure);
        if (AuthTokenSource.CanRetry(_tokens, failure))
        {
            _tokens?.Refused(token);
        }
        else if (failure.IsUnsent || failure.IsRefused || CanTryAnother(failure))
        {
            member.Failed(failure.IsLasting);
        }
        else if (CallReport.BlamesMember(failure))
        {
            member.Evidence.Suspect();
        }

        ReportRetry(new FailedAttempt(member.Name, path, failure.Status));
    }

    /// <summary>Reports a call that failed for good, though nobody gets an exception of it.</summary>
    public void Report(string path, RpcStatus status) => _options.OnFailure?.Invoke(path, status);

    /// <inheritdoc/>
    public void Dispose() => _members.Dispose();

    private Task<TResponse> TellAsync<TResponse>(string path, Func<Task<TResponse>> call) =>
        CallTelemetry.ObserveAsync(path, call, _options.OnFailure);

    /// <summary>Makes a call. What may be done twice is asked of other members too when the answer is late.</summary>
    private Task<TResponse> RunAsync<TResponse>(
        string path, Func<RpcChannel, RpcCallOptions, ValueTask<TResponse>> attempt, Repeat repeat, AuthTokenSource? tokens, CancellationToken cancellation) =>
        repeat != Repeat.IfUnsent && _members.HasChoice
            ? HedgedCalls.RunAsync(
                (attempts, stop) => RunAsync(attempts, attempt, repeat, tokens, stop), () => new CallAttempts(path), repeat == Repeat.IfLate, _options.Clock, cancellation)
            : RunAsync(new CallAttempts(path), attempt, repeat, tokens, cancellation);

    private async Task<TResponse> RunAsync<TResponse>(
        CallAttempts attempts, Func<RpcChannel, RpcCallOptions, ValueTask<TResponse>> attempt, Repeat repeat, AuthTokenSource? tokens, CancellationToken cancellation)
    {
        try
        {
            return await RepeatAsync(attempts, attempt, repeat, tokens, cancellation).ConfigureAwait(false);
        }
        catch (RpcException e)
        {
            attempts.End(e);
            throw;
        }
    }

    private async Task<TResponse> RepeatAsync<TResponse>(
        CallAttempts attempts, Func<RpcChannel, RpcCallOptions, ValueTask<TResponse>> attempt, Repeat repeat, AuthTokenSource? tokens, CancellationToken cancellation)
    {
        long started = _options.Clock.GetTimestamp();
        RpcException? last = null;
        int refusals = 0;
        int overloads = 0;
        bool needsQuorum = MethodTraits.NeedsQuorum(attempts.Path, repeat);
        while (true)
        {
            string token = tokens is null ? "" : await tokens.GetAsync().WaitAsync(cancellation).ConfigureAwait(false);
            string? probeToken = attempts.Path == MethodTraits.Login ? null : token;
            Member member;
            if (needsQuorum && (HasChoice || (repeat == Repeat.IfUnsent && _members.IsSoleMemberSilent)))
            {
                member = _members.NextConfirmed(probeToken)
                    ?? await FindMemberAsync(attempts, probeToken, started, last, cancellation).ConfigureAwait(false);
            }
            else
            {
                (member, TimeSpan wait) = _members.Next(probeToken);
                if (wait > TimeSpan.Zero)
                {
                    // The member may be back, so no call spends its whole timeout on the backoff of earlier calls.
                    wait = _timeout / 4 is { } share && share < wait ? share : wait;
                    await PauseAsync(wait, started, last, cancellation).ConfigureAwait(false);
                }
            }

            var options = new RpcCallOptions
            {
                Metadata = CallMetadata.For(token, NeedsLeader),
                Timeout = Remaining(started, last),
                Cancellation = cancellation,
            };
            TimeSpan pause = RepeatDelay;
            attempts.Begin(member);
            try
            {
                return await member.CallAsync(attempt, options, needsQuorum).ConfigureAwait(false);
            }
            catch (RpcException e) when (e.Code == RpcStatusCode.DeadlineExceeded && last is not null)
            {
                // The limit fell into this attempt: what ended those before it says more.
                attempts.Failed(e);
                throw new RpcException(e.Status, last);
            }
            catch (RpcException e) when (e.IsUnsent || e.IsRefused)
            {
                member.Failed(e.IsLasting);
                last = e;
                pause = TimeSpan.Zero;
                bool mayRepeat = e.IsUnsent || repeat != Repeat.IfUnsent;
                if (!mayRepeat || _members.IsHopeless)
                {
                    throw;
                }
            }
            catch (RpcException e) when (CanTryAnother(e))
            {
                member.Failed();
                (last, pause) = (e, TimeSpan.Zero);
            }
            catch (RpcException e) when (e.Message == MemberRefusals.NoLeader)
            {
                // The member has not processed the call, so even a write can wait for a leader, there or elsewhere.
                (last, pause) = (e, attempts.BackOff(Clock));
            }
            catch (RpcException e) when (AuthTokenSource.CanRetry(tokens, e) && refusals < MostRefusals)
            {
                last = e;
                if (AuthTokenSource.IsOutdated(e) || refusals % RefusalsPerToken == 0)
                {
                    tokens?.Refused(token);
                }

                pause = refusals++ > 0 || tokens is null ? pause : TimeSpan.Zero;
            }
            catch (RpcException e) when (repeat != Repeat.IfUnsent && e.Code is (RpcStatusCode.Unavailable or RpcStatusCode.Canceled))
            {
                // Canceled: proxies end streams so when a member takes too long. What the caller cancels is no RpcException.
                (last, pause) = (e, attempts.BackOff(Clock));
            }
            catch (RpcException e) when (RetryDelay(e, started) is { } delay && ++overloads < MaxOverloadAttempts)
            {
                // The server refused the call before it had any effect, so even a write can be repeated.
                (last, pause) = (e, delay);
            }

            ReportRetry(attempts.Failed(last));
            if (pause > TimeSpan.Zero)
            {
                await PauseAsync(pause, started, last, cancellation).ConfigureAwait(false);
            }
        }
    }

    private bool CanTryAnother(RpcException e) => _members.HasChoice && CallReport.NeedsAnotherMember(e);

    /// <summary>Returns the delay that the server asked for, unless it exceeds the timeout.</summary>
    private TimeSpan? RetryDelay(RpcException e, long started)
    {
        // The jitter keeps calls that were refused together from returning together.
        TimeSpan? delay = CallReport.RetryHint(e) + (RepeatDelay * (1 + Random.Shared.NextDouble()));
        return _options.Clock.GetElapsedTime(started) + delay >= _timeout ? null : delay;
    }

    private void ReportRetry(FailedAttempt attempt)
    {
        Lifetime.ThrowIfEnded();
        ClientMetrics.Retried(attempt.Method, attempt.Status.Code);
        _options.OnRetry?.Invoke(attempt);
    }

    private async Task<Member> FindMemberAsync(
        CallAttempts attempts, string? token, long started, RpcException? last, CancellationToken cancellation)
    {
        TimeSpan limit = Remaining(started, last) is { } left ? Timeouts.Clamp(left) : Timeout.InfiniteTimeSpan;
        using var timer = new CancellationTokenSource(limit, Clock);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timer.Token, Lifetime.Ended);
        try
        {
            return await _members.WaitForConfirmedAsync(
                token, (member, why) => ReportRetry(attempts.Skipped(member, last = why)), stop.Token)
                .ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            cancellation.ThrowIfCancellationRequested();
            throw TimedOut(last);
        }
    }

    private async Task<(Member Member, string Token, RpcCallOptions Options)> NextAsync(bool needsLeader, CancellationToken cancellation)
    {
        string token = _tokens is null ? "" : await _tokens.GetAsync().WaitAsync(cancellation).ConfigureAwait(false);
        (Member member, TimeSpan wait) = _members.Next(token);
        if (wait > TimeSpan.Zero)
        {
            await Lifetime.DelayAsync(wait, cancellation).ConfigureAwait(false);
        }

        List<KeyValuePair<string, string>>? metadata = CallMetadata.For(token, needsLeader);
        return (member, token, new RpcCallOptions { Metadata = metadata, Cancellation = cancellation });
    }

    private async Task PauseAsync(TimeSpan wait, long started, RpcException? last, CancellationToken cancellation)
    {
        TimeSpan? remaining = Remaining(started, last);
        await Lifetime.DelayAsync(remaining < wait ? remaining.Value : wait, cancellation).ConfigureAwait(false);
        Remaining(started, last);
    }

    private static RpcException TimedOut(RpcException? last) =>
        new(new RpcStatus(RpcStatusCode.DeadlineExceeded, "context deadline exceeded"), last);

    private TimeSpan? Remaining(long started, RpcException? last)
    {
        if (_timeout is not { } limit)
        {
            return null;
        }

        TimeSpan remaining = limit - _options.Clock.GetElapsedTime(started);
        return remaining > TimeSpan.Zero ? remaining : throw TimedOut(last);
    }
}
