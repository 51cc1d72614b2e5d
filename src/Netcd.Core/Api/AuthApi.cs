using Netcd.Core.Replication.Consensus;
using Netcd.Core.Replication.Proposals;
using Netcd.Core.Replication.Requests;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.State.Auth;
using Netcd.Core.State.Auth.Passwords;
using Netcd.Core.State.Mvcc;
using Netcd.Primitives;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Internal;
using Netcd.Protocol.Rpc;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Api;

/// <summary>
/// Identifies callers, checks their permissions, and handles logins and changes to users and roles. Thread-safe.
/// </summary>
internal sealed class AuthApi
{
    private readonly AuthStore _store;
    private readonly IAuthTokens _tokens;
    private readonly PasswordHashing _hashing;
    private readonly Proposer _proposer;
    private readonly RaftLoop _raft;
    private readonly PasswordForm _passwords;
    private readonly MvccStore _mvcc;
    private readonly TokenWaits _tokenWaits;
    private readonly ILog _log;

    /// <summary>
    /// Creates the API for one member. <paramref name="requestTimeLimit"/> limits how long a request waits for its
    /// token to be applied.
    /// </summary>
    public AuthApi(
        AuthStore store,
        IAuthTokens tokens,
        PasswordHashing hashing,
        Proposer proposer,
        RaftLoop raft,
        AppliedIndex applied,
        PasswordForm passwords,
        MvccStore mvcc,
        TimeSpan requestTimeLimit,
        TimeProvider clock,
        ILog log)
    {
        _store = store;
        _tokens = tokens;
        _hashing = hashing;
        _proposer = proposer;
        _raft = raft;
        _passwords = passwords;
        _mvcc = mvcc;
        _log = log;
        _tokenWaits = new TokenWaits(applied, raft, requestTimeLimit, clock);
    }

    /// <inheritdoc cref="RequestScheduler.Logins"/>
    public required ResourcePool Logins { get; init; }

    /// <summary>Says whether a login must skip the Raft log.</summary>
    public required MemberFitness Fitness { private get; init; }

    /// <summary>Raised on the apply loop after users, roles or permissions have changed.</summary>
    public event Action? Changed
    {
        add => _store.Changed += value;
        remove => _store.Changed -= value;
    }

    /// <summary>Raised with the user and the reason when a password of either API is refused.</summary>
    public event Action<string, string, RequestOrigin>? LoginFailed;

    /// <summary>The current users and permissions, as an immutable view.</summary>
    public AuthView View => _store.View;

    /// <summary>The identity with root permissions that this member uses for its own proposals.</summary>
    public AuthCaller Self => View is { IsEnabled: true } view ? new AuthCaller(AuthCaller.Root, view.Revision) : default;

    /// <summary>
    /// Identifies the caller. A token takes precedence over a certificate. An anonymous caller is not an error.
    /// </summary>
    /// <param name="token">The token that the client sent, or null.</param>
    /// <param name="commonName">
    /// The common name of the client's verified certificate if certificates identify users; otherwise null.
    /// </param>
    /// <param name="caller">
    /// The caller, or the default value if the caller is anonymous or authentication is disabled.
    /// </param>
    public EtcdError Identify(string? token, string? commonName, out AuthCaller caller)
    {
        caller = default;
        AuthView view = View;
        if (!view.IsEnabled)
        {
            return EtcdError.None;
        }

        if (token is not null)
        {
            return _tokens.TryFind(token, view, out caller) ? EtcdError.None : EtcdError.InvalidAuthToken;
        }

        if (commonName is not null)
        {
            caller = new AuthCaller(commonName, view.Revision);
        }

        return EtcdError.None;
    }

    /// <summary>Identifies the caller from its credentials. An anonymous caller is not an error.</summary>
    public EtcdError Identify(in Credentials credentials, out AuthCaller caller) => Identify(credentials.Token, credentials.CommonName, out caller);

    /// <summary>Keeps the caller's simple token from expiring until the result is disposed.</summary>
    public IDisposable? HoldToken(in Credentials credentials) =>
        credentials.Token is { } token ? _tokens.Hold(token) : null;

    /// <summary>Identifies the caller, and rejects an anonymous caller while authentication is enabled.</summary>
    public EtcdError RequireUser(in Credentials credentials, out AuthCaller caller)
    {
        EtcdError error = Identify(credentials, out caller);
        return error == EtcdError.None && View.IsEnabled && !caller.IsKnown ? EtcdError.UserEmpty : error;
    }

    /// <summary>Identifies the caller, and requires the root role while authentication is enabled.</summary>
    public EtcdError RequireRoot(in Credentials credentials, out AuthCaller caller)
    {
        EtcdError error = Identify(credentials, out caller);
        return error == EtcdError.None ? PermitOf(caller).Admin : error;
    }

    /// <summary>
    /// Waits until this member has applied the login that issued the caller's token, if there is a token.
    /// </summary>
    public ValueTask WaitForTokenAsync(in Credentials credentials) => credentials.Token is { } token ? WaitForTokenAsync(token) : default;

    /// <summary>
    /// Waits, for a limited time, until this member has applied the login that issued a token. Until then, a lagging
    /// member may not even know that authentication is enabled.
    /// </summary>
    public ValueTask WaitForTokenAsync(string token) => _tokenWaits.WaitAsync(_tokens.EntryOf(token));

    /// <summary>Returns the caller's current permissions.</summary>
    public Permit PermitOf(in AuthCaller caller) => View.PermitOf(caller);

    /// <summary>Returns false if a call with this token would have to wait for the entry of its login.</summary>
    internal bool HasAppliedLogin(string token) => !_tokenWaits.MustWait(_tokens.EntryOf(token));

    /// <summary>
    /// Returns whether permissions have changed since the caller was identified. If so, data that was read in the
    /// meantime must not be returned.
    /// </summary>
    public bool IsStale(in AuthCaller caller) => caller.IsKnown && caller.Revision != View.Revision;

    /// <summary>Logs a client in. Its password is checked when it is the turn of its connection.</summary>
    /// <returns>A result whose response is an <see cref="AuthenticateResponse"/> with the token.</returns>
    public async ValueTask<ApplyResult> LogInAsync(AuthenticateRequest request, RequestOrigin origin)
    {
        (EtcdError error, long revision, string token) = await AuthenticateAsync(request, origin);
        return error == EtcdError.None ? new(error, revision, null, new AuthenticateResponse { Token = token }) : ApplyResult.Failed(error);
    }

    private async ValueTask<(EtcdError Error, long Revision, string Token)> AuthenticateAsync(
        AuthenticateRequest request, RequestOrigin origin)
    {
        // Retry once after a leader change. etcd's client logs in when it reopens its watch stream, and cancels all its
        // watches if that login fails.
        bool isLocal = LogsInLocally;
        EtcdError error = isLocal ? EtcdError.None : await _raft.Reads.WaitAsync();
        while (error == EtcdError.None)
        {
            AuthView view = View;
            error = view.IsEnabled ? await CheckPasswordAsync(view, request, origin) : EtcdError.AuthNotEnabled;
            if (error != EtcdError.None)
            {
                break;
            }

            (error, long revision, string? token) = await IssueAsync(view, request.Name, isLocal);
            if (error != EtcdError.None || token is not null)
            {
                return (error, revision, token ?? "");
            }

            _log.Info("revision when password checked became stale; retrying");
        }

        return (error, 0, "");
    }

    private async ValueTask<ApplyResult> AddUserAsync(
        AuthUserAddRequest request, AuthCaller caller, RequestOrigin origin)
    {
        request.HashedPassword = "";
        if (request.Options is { NoPassword: true })
        {
            request.Password = "";
            return await _proposer.ProposeAsync(InternalRequestKind.AuthUserAdd, request, caller, origin);
        }

        (EtcdError error, request.Password, request.HashedPassword) = await _passwords.EncodeAsync(request.Password);
        return error == EtcdError.None
            ? await _proposer.ProposeAsync(InternalRequestKind.AuthUserAdd, request, caller, origin)
            : ApplyResult.Failed(error);
    }

    /// <summary>As in etcd, an empty password prevents the user from logging in.</summary>
    private async ValueTask<ApplyResult> ChangePasswordAsync(
        AuthUserChangePasswordRequest request, AuthCaller caller, RequestOrigin origin)
    {
        request.HashedPassword = "";
        if (request.Password.Length == 0)
        {
            return await _proposer.ProposeAsync(InternalRequestKind.AuthUserChangePassword, request, caller, origin);
        }

        // The time of the comparison would tell any other caller whether it has guessed the password.
        AuthUser? user = PermitOf(caller).Admin == EtcdError.None ? View.Find(request.Name) : null;
        (EtcdError error, request.Password, request.HashedPassword) =
            await _passwords.EncodeAsync(request.Password, user?.PasswordHash ?? default);
        return error == EtcdError.None
            ? await _proposer.ProposeAsync(InternalRequestKind.AuthUserChangePassword, request, caller, origin)
            : ApplyResult.Failed(error);
    }

    /// <summary>Reports whether authentication is enabled.</summary>
    /// <returns>A result whose response is an <see cref="AuthStatusResponse"/>.</returns>
    public async ValueTask<ApplyResult> StatusAsync(Credentials credentials)
    {
        EtcdError error = Identify(credentials, out _);
        (error, AuthView view) = error == EtcdError.None ? await ReadViewAsync() : (error, View);
        return error == EtcdError.None
            ? new(error, _mvcc.CurrentRevision, null, new AuthStatusResponse { Enabled = view.IsEnabled, AuthRevision = view.Revision })
            : ApplyResult.Failed(error);
    }

    /// <summary>
    /// Reads the authentication state linearizably. This uses a read barrier instead of a log entry, because etcd 3.4
    /// does not know that entry and would crash on it at every startup.
    /// </summary>
    private async ValueTask<(EtcdError Error, AuthView View)> ReadViewAsync()
    {
        EtcdError error = await _raft.Reads.WaitAsync();
        return (error, View);
    }

    /// <summary>
    /// Proposes any request about users and roles, including queries, and hashes its password. Permissions are checked
    /// when the entry is applied.
    /// </summary>
    /// <returns>A result with the response message, or with a null response if the request returns no data.</returns>
    public ValueTask<ApplyResult> ChangeAsync(
        in Credentials credentials, InternalRequestKind kind, Google.Protobuf.IMessage request, in RequestOrigin origin)
    {
        EtcdError error = Identify(credentials, out AuthCaller caller);
        return error != EtcdError.None ? new(ApplyResult.Failed(error)) : request switch
        {
            AuthUserAddRequest add => AddUserAsync(add, caller, origin),
            AuthUserChangePasswordRequest change => ChangePasswordAsync(change, caller, origin),
            _ => _proposer.ProposeAsync(kind, request, caller, origin),
        };
    }

    private bool LogsInLocally => Fitness.Service.LogsInLocally;

    /// <summary>Issues a token through the Raft log.</summary>
    /// <returns>Neither a token nor an error if users or roles changed in the meantime.</returns>
    private async ValueTask<(EtcdError Error, long Revision, string? Token)> IssueAsync(
        AuthView view, string user, bool mayBeLocal)
    {
        if (LogsInLocally)
        {
            // A client that logged in at a healthy member will use its token at the others, which would not know it.
            if (!mayBeLocal)
            {
                return (EtcdError.Stopped, 0, null);
            }

            // Saving the snapshot that rescues the data needs a login, but the log may take no more entries. The
            // apply loop changes tokens under the same lock.
            await DiskWait.LeaveServingThread();
            lock (_mvcc.Backend.Gate)
            {
                string assigned = _tokens.Assign(user, _tokens.NewSeed(), index: 0);
                return (_tokens.TryIssue(assigned, user, view, out string own), _mvcc.CurrentRevision, own);
            }
        }

        ApplyResult result = await _proposer.ProposeAsync(InternalRequestKind.Authenticate, new InternalAuthenticateRequest { Name = user, SimpleToken = _tokens.NewSeed() });
        if (result.Error != EtcdError.None || view.Revision != View.Revision)
        {
            return (result.Error, result.Revision, null);
        }

        EtcdError error = _tokens.TryIssue(((AuthenticateResponse)result.Response!).Token, user, view, out string token);
        return (error, result.Revision, token);
    }

    /// <summary>Compares a password with a hash, in the queue of logins.</summary>
    /// <returns><see cref="EtcdError.AuthFailed"/> for a mismatch. Any other error means it was not compared.</returns>
    internal async Task<EtcdError> VerifyAsync(string password, ReadOnlyMemory<byte> hash, RequestOrigin origin)
    {
        // Some tools add a user with an empty password to mean certificates only. bcrypt pads a short password by
        // repeating it with a zero byte, and reads only 72 bytes, so a password of zero bytes matches an empty one.
        if (!password.AsSpan(0, Math.Min(password.Length, 72)).ContainsAnyExcept('\0'))
        {
            return EtcdError.AuthFailed;
        }

        if (_hashing.MaySkipQueue(password, hash.Span))
        {
            return EtcdError.None;
        }

        using ResourcePool.Reservation thread = await Logins.ReserveAsync(origin, origin.FlowOf(), 1);
        return thread is { Error: not EtcdError.None } ? thread.Error
            : await _hashing.VerifyAsync(password, hash) switch
            {
                true => EtcdError.None,
                false => EtcdError.AuthFailed,
                null => EtcdError.TooManyRequests,
            };
    }

    /// <inheritdoc cref="PasswordHashing.VerifyAgain"/>
    internal bool VerifyAgain(string password, string hash) => _hashing.VerifyAgain(password, hash);

    /// <summary>Raises <see cref="LoginFailed"/>.</summary>
    internal void OnLoginFailed(string user, string reason, RequestOrigin origin) =>
        LoginFailed?.Invoke(user, reason, origin);

    private async Task<EtcdError> CheckPasswordAsync(AuthView view, AuthenticateRequest request, RequestOrigin origin)
    {
        AuthUser? user = view.Find(request.Name);
        EtcdError error = user is { HasNoPassword: true } ? EtcdError.NoPasswordUser
            : await VerifyAsync(request.Password, user?.PasswordHash ?? default, origin);
        if (error is EtcdError.AuthFailed or EtcdError.NoPasswordUser)
        {
            _log.Warn("invalid authentication was requested", [("user", request.Name), ("error", error.Message())]);
            string reason = user is null ? "no such user"
                : user.HasNoPassword ? "no password set"
                : request.Password.Length == 0 ? "empty password"
                : "wrong password";
            OnLoginFailed(request.Name, reason, origin);
        }

        return error;
    }
}
