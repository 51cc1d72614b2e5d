using System.Collections.Concurrent;
using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Netcd.Core.Api;
using Netcd.Core.State.Auth;
using Netcd.Protocol.Errors;
using Netcd.Rpc.Calls;
using Netcd.Rpc.Server;
using Netcd.Server.Tls;

namespace Netcd.Server.Calls;

/// <summary>Finds what a call shows of its caller: a token, else the name in the client's certificate. Thread-safe.</summary>
/// <param name="auth">Knows tokens.</param>
/// <param name="certificatesNameUsers"><c>--client-cert-auth</c>.</param>
internal sealed class CallerAuthenticator(AuthApi auth, bool certificatesNameUsers)
{
    /// <summary>Logins are answered whatever token the client still sends.</summary>
    private const string Authenticate = "/etcdserverpb.Auth/Authenticate";
    private const string Bearer = "Bearer ";

    /// <summary>Names are read from a certificate once per connection, not once per call.</summary>
    private readonly ConditionalWeakTable<X509Certificate2, string> _commonNames = [];

    /// <summary>Users that parts of this process have identified already, by a secret that stands for them.</summary>
    private readonly ConcurrentDictionary<string, string> _vouched = new(StringComparer.Ordinal);

    private readonly ConcurrentDictionary<string, string> _tokens = new(StringComparer.Ordinal);

    private readonly LoginCalls _logins = new(auth);

    /// <summary>Whether the name in a client certificate counts as a user.</summary>
    public bool CertificatesNameUsers => certificatesNameUsers;

    /// <summary>Holds a call back until this member can know its token, when another member gave it a moment ago. For <see cref="RpcServerOptions.Admission"/>.</summary>
    public ValueTask WaitForTokenAsync(RpcCall call) => TokenOf(call) is { } token && call.Method.Path != Authenticate ? auth.WaitForTokenAsync(token) : default;

    /// <summary>Returns whether a call has the token of a login that this member has not applied.</summary>
    public bool AwaitsLogin(RpcCall call) =>
        TokenOf(call) is { } token && call.Method.Path != Authenticate && !auth.HasAppliedLogin(token);

    /// <summary>What the call shows.</summary>
    public Credentials CredentialsOf(RpcCall call)
    {
        string? token = TokenOf(call);
        if (token is not null && !_vouched.IsEmpty && _vouched.TryGetValue(token, out string? user))
        {
            return new(null, user);
        }

        return new(token, token is null && certificatesNameUsers ? CommonNameOf(call) : null);
    }

    /// <summary>
    /// Keeps the token of a long call from expiring, because the client cannot send it a new one. The call is ended if
    /// its user's password changes.
    /// </summary>
    public IDisposable? HoldToken(RpcCall call) => _logins.Hold(call, CredentialsOf(call));

    /// <summary>Returns whether authentication is enabled, and the call has a valid token or a certificate.</summary>
    public bool IsIdentified(RpcCall call) =>
        auth.Identify(CredentialsOf(call), out AuthCaller caller) == EtcdError.None && caller.IsKnown;

    /// <summary>
    /// Returns credentials that name the user of a valid, current token, so that they outlast that token. The call must
    /// hold its token, which ends it if the password changes. Each request is still checked against the user's roles.
    /// </summary>
    public Credentials LastingCredentialsOf(RpcCall call)
    {
        Credentials shown = CredentialsOf(call);
        return auth.Identify(shown, out AuthCaller caller) == EtcdError.None && caller.IsKnown && !auth.IsStale(caller)
            ? new(null, caller.Name)
            : shown;
    }

    /// <summary>The user of a call; while authentication is off, the name in its certificate. Null for nobody.</summary>
    public string? UserOf(RpcCall call)
    {
        Credentials credentials = CredentialsOf(call);
        return auth.Identify(credentials, out AuthCaller caller) == EtcdError.None && caller.IsKnown ? caller.Name : credentials.CommonName;
    }

    /// <summary>A token for calls that a part of this process makes for somebody whose certificate it has seen. It never leaves the process.</summary>
    public string Vouch(string user) => _tokens.GetOrAdd(user, user =>
    {
        string token = Convert.ToHexString(RandomNumberGenerator.GetBytes(32));
        _vouched[token] = user;
        return token;
    });

    private static string? TokenOf(RpcCall call)
    {
        string? token = call.Credentials;
        return token is not null && token.StartsWith(Bearer, StringComparison.Ordinal) ? token[Bearer.Length..] : token;
    }

    /// <summary>Not for requests that a gateway makes for others with a certificate of its own.</summary>
    private string? CommonNameOf(RpcCall call) =>
        call.ClientCertificate is { } certificate && call.GetMetadata(CallErrors.OfGateway) is null
            ? _commonNames.GetValue(certificate, static c => CommonName.Of(c))
            : null;
}
