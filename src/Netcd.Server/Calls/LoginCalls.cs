using System.Runtime.InteropServices;
using Netcd.Core.Api;
using Netcd.Core.State.Auth;
using Netcd.Protocol.Errors;
using Netcd.Rpc;
using Netcd.Rpc.Calls;

namespace Netcd.Server.Calls;

/// <summary>Ends the long calls of a user whose password has changed. Thread-safe.</summary>
internal sealed class LoginCalls
{
    private readonly AuthApi _auth;

    // The object of a call serves another request soon after its removal, so it is ended only under this lock.
    private readonly Lock _gate = new();
    private readonly Dictionary<Login, HashSet<RpcCall>> _calls = [];

    public LoginCalls(AuthApi auth)
    {
        _auth = auth;

        // This runs on the apply loop, so that the calls are over before the next write can reach them.
        auth.Changed += EndWithdrawn;
    }

    /// <summary>Keeps a call's token from expiring, and watches its password, until the result is disposed.</summary>
    /// <returns>Null if the call does not depend on a token.</returns>
    public IDisposable? Hold(RpcCall call, in Credentials credentials)
    {
        AuthView view = _auth.View;
        if (credentials.Token is null || !view.IsEnabled)
        {
            return _auth.HoldToken(credentials);
        }

        _auth.Identify(credentials, out AuthCaller caller);
        var login = new Login(caller.Name, caller.Name is null ? 0 : view.Find(caller.Name)?.PasswordRevision ?? 0);
        lock (_gate)
        {
            (CollectionsMarshal.GetValueRefOrAddDefault(_calls, login, out _) ??= []).Add(call);
        }

        if (view != _auth.View)
        {
            EndWithdrawn();
        }

        return new Usage(this, login, call, _auth.HoldToken(credentials));
    }

    private void EndWithdrawn()
    {
        lock (_gate)
        {
            AuthView view = _auth.View;
            foreach (Login login in _calls.Keys.Where(login => login.IsWithdrawn(view)).ToList())
            {
                _calls.Remove(login, out HashSet<RpcCall>? calls);
                foreach (RpcCall call in calls ?? [])
                {
                    // The text makes clients log in again. etcd's client resumes its watches only after this code.
                    call.Abort(RpcStatusCode.Unavailable, EtcdError.InvalidAuthToken.Message());
                }
            }
        }
    }

    private void Remove(Login login, RpcCall call)
    {
        lock (_gate)
        {
            if (_calls.TryGetValue(login, out HashSet<RpcCall>? calls) && calls.Remove(call) && calls.Count == 0)
            {
                _calls.Remove(login);
            }
        }
    }

    /// <param name="User">Null for a token that this member does not know yet, and that may be anyone's.</param>
    /// <param name="PasswordRevision">The user's <see cref="AuthUser.PasswordRevision"/> when the call began.</param>
    private readonly record struct Login(string? User, ulong PasswordRevision)
    {
        // A deleted user has no permissions, which ends its watches with a more precise error.
        public bool IsWithdrawn(AuthView view) =>
            User is null || (view.Find(User) is { } user && user.PasswordRevision != PasswordRevision);
    }

    private sealed class Usage(LoginCalls owner, Login login, RpcCall call, IDisposable? token) : IDisposable
    {
        public void Dispose()
        {
            owner.Remove(login, call);
            token?.Dispose();
        }
    }
}
