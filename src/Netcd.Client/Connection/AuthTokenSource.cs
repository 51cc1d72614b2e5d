using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Client.Connection;

/// <summary>The token of a user; fetched once for all calls that wait for it, and again after the server refused it.</summary>
/// <param name="authenticate">Makes the call for a token.</param>
/// <param name="canRenew">Whether another call may give another token.</param>
internal sealed class AuthTokenSource(Func<Task<string>> authenticate, bool canRenew)
{
    private const string Invalid = "etcdserver: invalid auth token";
    private const string Outdated = "etcdserver: revision of auth store is old";

    // What a client hears that asked for a token before authentication was switched on.
    private const string Empty = "etcdserver: user name is empty";

    private readonly Lock _gate = new();
    private Task<string>? _token;
    private volatile bool _hasLoggedIn;

    /// <summary>Somebody whose token was made elsewhere.</summary>
    public AuthTokenSource(string token)
        : this(() => Task.FromResult(token), canRenew: false) =>
        IsFixedJwt = token.Count(static character => character == '.') == 2;

    private bool CanRenew => canRenew;

    /// <summary>A JSON Web Token contains the auth revision of its login, so an outdated one stays so.</summary>
    private bool IsFixedJwt { get; }

    private bool HasRotatingPassword { get; init; }

    /// <summary>Creates the source for the credentials in the options, or returns null if there are none.</summary>
    public static AuthTokenSource? For(EtcdClientOptions options, CallRunner calls)
    {
        if (options.TokenProvider is { } tokens)
        {
            return new(() => InvokeAsync(tokens, nameof(options.TokenProvider), options, calls), canRenew: true);
        }

        if (options.Token is { } token)
        {
            return new(token);
        }

        return options.User is { } user
            ? new(() => LogInAsync(user), canRenew: true) { HasRotatingPassword = options.PasswordProvider is not null }
            : null;

        async Task<string> LogInAsync(string name)
        {
            string password = options.PasswordProvider is { } passwords
                ? await InvokeAsync(passwords, nameof(options.PasswordProvider), options, calls).ConfigureAwait(false)
                : options.Password;
            return await AuthenticateAsync(calls, name, password).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Returns whether a failed login may be due to a rotation, in which the server and the callback do not get the new
    /// password at the same moment. Watches and sessions then keep trying instead of ending.
    /// </summary>
    public bool MayBeRotating(RpcException e) =>
        HasRotatingPassword && _hasLoggedIn && e.Message.Contains("authentication failed", StringComparison.Ordinal);

    /// <summary>The token; empty when authentication is off at the server.</summary>
    public Task<string> GetAsync()
    {
        lock (_gate)
        {
            if (_token is null || _token.IsFaulted || _token.IsCanceled)
            {
                _token = authenticate();

                // Every caller may have canceled by the time the login fails.
                _ = _token.ContinueWith(
                    static login => login.Exception,
                    CancellationToken.None,
                    TaskContinuationOptions.OnlyOnFaulted,
                    TaskScheduler.Default);
            }

            return _token;
        }
    }

    /// <summary>The server does not know this token any more.</summary>
    public void Refused(string token)
    {
        lock (_gate)
        {
            if (_token is { IsCompletedSuccessfully: true } held && held.Result == token)
            {
                (_token, _hasLoggedIn) = (null, true);
            }
        }
    }

    /// <summary>Whether the failed request may succeed with a new token, or without one when it is repeated.</summary>
    /// <param name="tokens">The client's tokens; null: it has none, or shows a certificate.</param>
    /// <param name="e">The failure.</param>
    public static bool CanRetry(AuthTokenSource? tokens, RpcException e) =>
        IsOutdated(e) ? tokens is not { IsFixedJwt: true } : tokens is { CanRenew: true } && IsUnknown(e);

    /// <summary>Whether a call failed because users or roles changed meanwhile; those who show a certificate instead of a token meet that too.</summary>
    public static bool IsOutdated(RpcException e) => e.Code == RpcStatusCode.InvalidArgument && e.Message == Outdated;

    /// <summary>The failure that the reason of an ended watch stands for, when it is one of tokens; else null.</summary>
    /// <param name="reason">The server's text.</param>
    /// <param name="isDenialAboutToken">Whether a missing permission may stand for a token that is not known.</param>
    public static RpcException? FromReason(string reason, Func<bool> isDenialAboutToken) =>
        reason.Contains(Outdated, StringComparison.Ordinal) ? new(RpcStatusCode.InvalidArgument, Outdated)
        : reason.Contains(Invalid, StringComparison.Ordinal) || (reason.Contains("permission denied", StringComparison.Ordinal) && isDenialAboutToken()) ? new(RpcStatusCode.Unauthenticated, Invalid)
        : reason.Contains(Empty, StringComparison.Ordinal) ? new(RpcStatusCode.InvalidArgument, Empty)
        : null;

    /// <summary>Asks for a token through <paramref name="calls"/>.</summary>
    private static async Task<string> AuthenticateAsync(CallRunner calls, string user, string password)
    {
        const string path = MethodTraits.Login;
        try
        {
            AuthenticateResponse response = await calls.WithoutTokenAsync(
                path, new AuthenticateRequest { Name = user, Password = password }, AuthenticateResponse.Parser).ConfigureAwait(false);
            return response.Token;
        }
        catch (RpcException e) when (e.Message == "etcdserver: authentication is not enabled")
        {
            // No error for the caller, but somebody who gave a password may want to know.
            calls.Report(path, e.Status);
            return "";
        }
    }

    /// <summary>Runs a callback of the application outside the gate and within the request timeout.</summary>
    private static async Task<string> InvokeAsync(
        Func<CancellationToken, ValueTask<string>> callback, string name, EtcdClientOptions options, CallRunner calls)
    {
        TimeSpan limit = options.RequestTimeout is { } timeout ? Timeouts.Clamp(timeout) : Timeout.InfiniteTimeSpan;
        using var timer = new CancellationTokenSource(limit, options.Clock);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(timer.Token, calls.Lifetime.Ended);
        CancellationToken expired = stop.Token;
        try
        {
            return await Task.Run(() => callback(expired).AsTask(), expired).WaitAsync(expired).ConfigureAwait(false)
                ?? throw new InvalidOperationException("It returned null.");
        }
        catch (Exception e)
        {
            calls.Lifetime.ThrowIfEnded();
            string reason = expired.IsCancellationRequested ? "It did not return within RequestTimeout." : e.Message;
            throw new RpcException(new RpcStatus(RpcStatusCode.Unavailable, $"{name} failed. {reason}"), e);
        }
    }

    private static bool IsUnknown(RpcException e) => e.Message is Invalid or Empty;
}
