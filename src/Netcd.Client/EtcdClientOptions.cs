using System.Net;
using Netcd.Rpc;

namespace Netcd.Client;

/// <summary>The settings of an <see cref="EtcdClient"/>.</summary>
/// <remarks>
/// You can bind these options to a configuration section, except for the clock, the proxy, the callbacks and
/// certificate objects.
/// </remarks>
public sealed record EtcdClientOptions
{
    // Binders add to what a list has.
    private static readonly string[] NotSet = new string[0];

    /// <summary>
    /// The members to connect to, each as <c>host:port</c>, <c>http://host:port</c>, <c>https://host:port</c>,
    /// <c>unix://path</c> or <c>unixs://path</c>. An endpoint without a scheme uses TLS if <see cref="Tls"/> is set.
    /// Calls use the endpoints in turn and skip unreachable ones. The default is <c>127.0.0.1:2379</c>.
    /// </summary>
    public IReadOnlyList<string> Endpoints { get; init; } = NotSet;

    /// <summary>
    /// How often the client replaces its endpoints with the members' advertised URLs, or null to keep
    /// <see cref="Endpoints"/>. Set it if members are replaced while the application runs.
    /// </summary>
    public TimeSpan? SyncInterval { get; init; }

    /// <summary>
    /// The timeout of each call that is not a stream, including retries, or null for no timeout. The default is 5
    /// seconds.
    /// </summary>
    public TimeSpan? RequestTimeout { get; init; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// The timeout for connecting, including the TLS handshake. Zero or less means no timeout. The default is 2
    /// seconds.
    /// </summary>
    public TimeSpan DialTimeout { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How long a connection with open calls may be silent before the client pings the member. Zero or less disables
    /// pings. Positive values below 10 seconds, including the default of 2 seconds, are raised to 10 seconds.
    /// </summary>
    public TimeSpan KeepAliveTime { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>
    /// How long the client waits for the response to a ping before it closes the connection. The minimum is 1 second,
    /// zero or less means 20 seconds, and the default is 6 seconds.
    /// </summary>
    public TimeSpan KeepAliveTimeout { get; init; } = TimeSpan.FromSeconds(6);

    /// <summary>Whether connections without open calls are pinged too.</summary>
    public bool KeepAliveWithoutCalls { get; init; }

    /// <summary>
    /// The user for password authentication, or null. The client logs in at the first call, and again when its token
    /// expires.
    /// </summary>
    public string? User { get; init; }

    /// <summary>The password of <see cref="User"/>.</summary>
    public string Password { get; init; } = "";

    /// <summary>A fixed token (JWT) to use instead of a user and password.</summary>
    public string? Token { get; init; }

    /// <summary>
    /// Returns the current password of <see cref="User"/>, and takes precedence over <see cref="Password"/>. It is
    /// called for every login, so a rotated password takes effect when the server rejects the client's token. If it
    /// throws or exceeds <see cref="RequestTimeout"/>, the waiting calls fail with a transient error.
    /// </summary>
    public Func<CancellationToken, ValueTask<string>>? PasswordProvider { get; init; }

    /// <summary>
    /// Returns a current token (JWT), and takes precedence over <see cref="Token"/> and <see cref="User"/>. It is
    /// called before the first call and whenever the server rejects the previous token. If it throws or exceeds
    /// <see cref="RequestTimeout"/>, the waiting calls fail with a transient error.
    /// </summary>
    public Func<CancellationToken, ValueTask<string>>? TokenProvider { get; init; }

    /// <summary>
    /// The TLS settings. If null, only <c>https://</c> and <c>unixs://</c> endpoints use TLS, and they trust the
    /// system's CAs. A client with TLS settings refuses <c>http://</c> endpoints.
    /// </summary>
    public EtcdTlsOptions? Tls { get; init; }

    /// <summary>A prefix that the client adds to the keys in requests and removes from the keys in responses.</summary>
    public EtcdBytes Namespace { get; init; }

    /// <summary>The maximum size of a request in bytes. The default is 2 MiB, as in etcd's client.</summary>
    public int MaxSendBytes { get; init; } = 2 * 1024 * 1024;

    /// <summary>
    /// The maximum size of a response in bytes. The default is <see cref="int.MaxValue"/>, as in etcd's client.
    /// </summary>
    public int MaxReceiveBytes { get; init; } = int.MaxValue;

    /// <summary>The clock for timeouts, backoff and lease renewals.</summary>
    public TimeProvider Clock { get; init; } = TimeProvider.System;

    /// <summary>
    /// Called for every failed attempt that will be retried. It runs on any thread and must not throw.
    /// </summary>
    public Action<FailedAttempt>? OnRetry { get; init; }

    /// <summary>
    /// Called with the gRPC method's path and the status when a call that is not a stream finally fails. It runs on any
    /// thread and must not throw.
    /// </summary>
    public Action<string, RpcStatus>? OnFailure { get; init; }

    /// <summary>
    /// Called with a description and the cause when a mirror stops, is denied access or cannot read a value, an event
    /// handler throws, or a TLS file cannot be read completely. It runs on any thread and must not throw.
    /// </summary>
    public Action<string, Exception>? OnBackgroundError { get; init; }

    /// <summary>
    /// Chooses an HTTP proxy that supports CONNECT, or null (the default) to connect directly. As in gRPC for Go, it is
    /// asked for an <c>https</c> URL even if the endpoint has no TLS. The connection to the proxy itself has no TLS.
    /// </summary>
    public IWebProxy? Proxy { get; init; }

    /// <summary>Opens connections instead of the client's own sockets, for tests and tunnels.</summary>
    public Func<EndPoint, CancellationToken, ValueTask<Stream>>? Dial { get; init; }

    /// <summary>Whether the stream of all watches waits briefly for a reader that is behind, to save memory.</summary>
    internal bool PacesWatches { get; init; }

    /// <summary>The endpoints to use.</summary>
    internal IReadOnlyList<string> EndpointsOrDefault => ReferenceEquals(Endpoints, NotSet) ? ["127.0.0.1:2379"] : Endpoints;

    // All endpoints count together, because a comma in a password splits it over two of them.
    private bool MayHaveSecretEndpoint => EndpointsOrDefault.Any(MayHaveSecret);

    /// <summary>Returns the main settings, without secrets.</summary>
    public override string ToString() =>
        $"{nameof(EtcdClientOptions)} {{ "
        + $"Endpoints = {(MayHaveSecretEndpoint ? "(hidden)" : string.Join(",", EndpointsOrDefault))}, User = {User}, "
        + $"Namespace = {Namespace}, Tls = {Tls}, RequestTimeout = {RequestTimeout} }}";

    /// <exception cref="ArgumentException">The options would expose a secret, or contradict each other.</exception>
    internal void Validate()
    {
        if (MayHaveSecretEndpoint)
        {
            throw new ArgumentException(
                "An endpoint contains '@', ';' or '=', and is not shown because it may contain a password. Give only "
                + "a scheme, a host and a port, and pass the user, the password and other settings separately.");
        }

        Tls?.Validate();
        if (EndpointsOrDefault.FirstOrDefault(endpoint => Tls?.IsIgnoredBy(endpoint) == true) is { } plain)
        {
            throw new ArgumentException(
                $"The endpoint \"{plain}\" would ignore the TLS settings and send everything unencrypted. Use "
                + "https://, or remove the TLS settings.");
        }
    }

    /// <summary>Returns whether an endpoint has credentials or settings, so that no message may repeat it.</summary>
    private static bool MayHaveSecret(string text) =>
        text.StartsWith("unix:", StringComparison.OrdinalIgnoreCase)
        || text.StartsWith("unixs:", StringComparison.OrdinalIgnoreCase)
            ? text.Contains(';') && text.Contains('=')
            : text.AsSpan().ContainsAny('@', ';', '=');
}
