using System.Collections.Concurrent;
using Netcd.Client.Auth;
using Netcd.Client.Cluster;
using Netcd.Client.Concurrency;
using Netcd.Client.Connection;
using Netcd.Client.Kv;
using Netcd.Client.Leases;
using Netcd.Client.Maintenance;
using Netcd.Client.Watch;
using Netcd.Protocol.Rpc;

namespace Netcd.Client;

/// <summary>
/// A client of an etcd cluster. It connects at the first call and reconnects by itself. It is thread-safe, so create
/// one and share it.
/// </summary>
/// <remarks>
/// Its methods implement <see cref="IEtcdClient"/>. Properties such as <see cref="Kv"/> and <see cref="Watch"/> expose
/// etcd's gRPC API with its own responses, and throw <see cref="Netcd.Rpc.RpcException"/> with the server's code and
/// text. A read is retried on another member while one is unavailable. A put, deletion or transaction is retried only
/// if it is certain to have had no effect.
/// </remarks>
/// <example>
/// <code>
/// await using var etcd = new EtcdClient("http://127.0.0.1:2379");
/// await etcd.PutAsync("greeting", "hello");
/// Console.WriteLine((await etcd.GetAsync("greeting"))?.Value);
/// </code>
/// </example>
public sealed partial class EtcdClient : IDisposable
{
    private readonly SharedCalls _shared;
    private readonly EtcdClient? _parent;
    private readonly EndpointSync? _sync;
    private readonly ConnectionMonitor _monitor;
    private readonly KeyLeases _keyLeases;
    private readonly KeyNamespace _keys;

    /// <summary>Creates a client of the member at 127.0.0.1:2379.</summary>
    public EtcdClient()
        : this(new EtcdClientOptions())
    {
    }

    /// <summary>Creates a client with the default options.</summary>
    /// <param name="endpoints">At least one endpoint. See <see cref="EtcdClientOptions.Endpoints"/>.</param>
    public EtcdClient(params string[] endpoints)
        : this(new EtcdClientOptions { Endpoints = endpoints })
    {
    }

    /// <summary>Creates a client. It does not connect yet.</summary>
    /// <exception cref="ArgumentException">
    /// There is no endpoint, an endpoint is invalid, the options name more than one client certificate, or they have
    /// both TLS settings and an <c>http://</c> endpoint.
    /// </exception>
    public EtcdClient(EtcdClientOptions options)
        : this(options, new SharedCalls(new CallRunner(options)), null)
    {
    }

    private EtcdClient(EtcdClientOptions options, SharedCalls shared, EtcdClient? parent)
    {
        CallRunner calls = shared.Calls;
        _shared = shared;
        _parent = parent;
        _monitor = parent?._monitor ?? new ConnectionMonitor(calls, options.OnBackgroundError);
        _keyLeases = parent?._keyLeases ?? new KeyLeases();
        MirrorProblems = parent?.MirrorProblems ?? [];
        Options = options;
        KeyNamespace keys = _keys = new KeyNamespace(options.Namespace);
        Kv = new KvClient(calls, keys);
        Watch = new WatchClient(shared.Watches, keys);
        Leases = new LeaseClient(calls, shared.Renewals, keys);
        Cluster = new ClusterClient(calls);
        Maintenance = new MaintenanceClient(calls);
        Auth = new AuthClient(calls);
        Raw = new RawCalls(calls);
        Locks = new LockClient(this);
        Elections = new ElectionClient(this);
        _sync = parent is null && options.SyncInterval is { } interval ? new EndpointSync(interval, options.Clock, SyncEndpointsAsync) : null;
    }

    /// <summary>The options that the client was created with.</summary>
    public EtcdClientOptions Options { get; }

    /// <summary>The KV service, for keys and transactions.</summary>
    public KvClient Kv { get; }

    /// <summary>The Watch service.</summary>
    public WatchClient Watch { get; }

    /// <summary>The Lease service.</summary>
    public LeaseClient Leases { get; }

    /// <summary>The Cluster service, for membership.</summary>
    public ClusterClient Cluster { get; }

    /// <summary>The Maintenance service, for status, alarms, snapshots and defragmentation.</summary>
    public MaintenanceClient Maintenance { get; }

    /// <summary>The Auth service, for users and roles.</summary>
    public AuthClient Auth { get; }

    /// <summary>Calls with encoded messages, for proxies.</summary>
    public RawCalls Raw { get; }

    /// <summary>Locks on leases that you manage.</summary>
    public LockClient Locks { get; }

    /// <summary>Elections on leases that you manage.</summary>
    public ElectionClient Elections { get; }

    /// <summary>
    /// Describes each mirror of this client and its views that has not loaded, has stopped, is denied access, or has a
    /// value which it cannot read. A mirror is listed until it is up to date or disposed.
    /// </summary>
    public IReadOnlyList<string> StaleMirrors => [.. MirrorProblems.Values];

    /// <summary>The source of <see cref="StaleMirrors"/>. Each mirror maintains its own entry.</summary>
    internal ConcurrentDictionary<object, string> MirrorProblems { get; }

    /// <summary>
    /// Creates a client with the same options for a single endpoint. It has its own connection, so dispose it.
    /// </summary>
    public EtcdClient At(string endpoint) => new(Options with { Endpoints = [endpoint] });

    /// <summary>
    /// Returns a view that adds <paramref name="prefix"/> to every key, after this client's own namespace. The view
    /// shares the connections, and disposing it does nothing.
    /// </summary>
    /// <example>
    /// <code>
    /// EtcdClient app = client.WithNamespace("app/");
    /// await app.Kv.PutAsync("x", "1"); // the key is app/x
    /// </code>
    /// </example>
    public EtcdClient WithNamespace(EtcdBytes prefix) => new(Options with { Namespace = Options.Namespace.Append(prefix) }, _shared, this);

    /// <summary>
    /// Returns a view with another request timeout. The view shares the connections, and disposing it does nothing.
    /// </summary>
    /// <param name="timeout">See <see cref="EtcdClientOptions.RequestTimeout"/>.</param>
    public EtcdClient WithTimeout(TimeSpan? timeout)
    {
        EtcdClientOptions options = Options with { RequestTimeout = timeout };
        return new(options, _shared with { Calls = _shared.Calls.WithTimeout(timeout) }, this);
    }

    /// <summary>
    /// Returns a view that authenticates with the given token. The view shares the connections, and disposing it does
    /// nothing.
    /// </summary>
    /// <param name="token">The token, or an empty string for no authentication.</param>
    public EtcdClient WithToken(string token) => new(
        Options with { Token = token, TokenProvider = null, User = null },
        new SharedCalls(_shared.Calls.WithToken(token)),
        this);

    /// <summary>
    /// Replaces the endpoints with the client URLs of the cluster's voting members. Calls in progress continue. A
    /// client with TLS settings leaves out <c>http://</c> URLs.
    /// </summary>
    /// <returns>
    /// The new endpoints. If no member advertises a URL, the list is empty and the endpoints do not change.
    /// </returns>
    /// <exception cref="Netcd.Rpc.RpcException">No member responded.</exception>
    /// <exception cref="ArgumentException">A member advertises an invalid URL.</exception>
    public async Task<IReadOnlyList<string>> SyncEndpointsAsync(CancellationToken cancellation = default)
    {
        MemberListResponse cluster = await Cluster.ListAsync(cancellation: cancellation).ConfigureAwait(false);
        string[] urls =
        [
            .. cluster.Members.Where(static member => !member.IsLearner).SelectMany(static member => member.ClientURLs)
                .Where(url => Options.Tls?.IsIgnoredBy(url) != true),
        ];
        if (urls.Length > 0)
        {
            _shared.Calls.UseEndpoints(urls);
        }

        return urls;
    }

    /// <summary>
    /// Fetches the auth token now instead of at the first call. Does nothing if there are no credentials.
    /// </summary>
    /// <exception cref="Netcd.Rpc.RpcException">
    /// The server rejected the credentials, or no member is reachable.
    /// </exception>
    public Task LogInAsync(CancellationToken cancellation = default) => _shared.Calls.LogInAsync(cancellation);

    /// <summary>Returns the current token, logging in if necessary. It is empty if calls need none.</summary>
    internal Task<string> GetTokenAsync() => _shared.Calls.GetTokenAsync();

    /// <summary>
    /// Closes the connections. Calls in progress, watches and mirrors fail. Sessions, locks and leaderships are
    /// reported as lost, and their keys expire with their leases. <see cref="DisposeAsync"/> deletes them instead.
    /// </summary>
    public void Dispose()
    {
        _sync?.Dispose();
        if (_parent is null)
        {
            _shared.Calls.Dispose();
        }
    }

    /// <summary>
    /// Reports sessions, locks and leaderships as lost, revokes their leases, and then calls <see cref="Dispose"/>. If
    /// the cluster does not respond within two seconds, the leases are left to expire.
    /// </summary>
    public async ValueTask DisposeAsync()
    {
        if (_parent is null)
        {
            await _shared.Calls.Lifetime.ReleaseAsync().ConfigureAwait(false);
        }

        Dispose();
    }

    /// <summary>What the views of a client share with it.</summary>
    /// <param name="Calls">Calls on behalf of one user.</param>
    /// <param name="Watches">The stream of that user's watches.</param>
    /// <param name="Renewals">The stream of that user's leases.</param>
    private sealed record SharedCalls(CallRunner Calls, WatchStream Watches, RenewalStream Renewals)
    {
        public SharedCalls(CallRunner calls)
            : this(calls, new WatchStream(calls), new RenewalStream(calls))
        {
        }
    }
}
