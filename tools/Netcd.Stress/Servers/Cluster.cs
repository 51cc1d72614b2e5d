using Netcd.Client;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Stress.Servers;

/// <summary>The members of one cluster, and long-lived clients that are logged in as root.</summary>
internal sealed class Cluster : IDisposable
{
    public const string Password = "secret";

    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(50);

    private readonly string _scheme;
    private readonly Func<ServerProcess, IEnumerable<string>> _flags;
    private readonly Dictionary<ServerProcess, EtcdClient> _clients;

    public Cluster(string name, int size, EtcdTlsOptions? tls, Func<ServerProcess, IEnumerable<string>> flags)
    {
        (Name, _scheme, _flags) = (name, tls is null ? "http" : "https", flags);
        Members = [.. Enumerable.Range(1, size).Select(number => NewMember($"{name}-{number}"))];

        // A round decides how long a request may take.
        Options = new EtcdClientOptions
        {
            Endpoints = [.. Members.Select(static member => member.ClientUrl)],
            Tls = tls,
            User = "root",
            Password = Password,
            RequestTimeout = null,
            DialTimeout = TimeSpan.FromMinutes(1),
            KeepAliveTimeout = TimeSpan.FromMinutes(1),
        };
        Client = new EtcdClient(Options);
        _clients = Members.ToDictionary(static member => member, member => NewClient(member.ClientUrl));
    }

    public string Name { get; }

    public IReadOnlyList<ServerProcess> Members { get; }

    /// <summary>Proxies that run all the time, and the member that is joining, if any.</summary>
    public List<ServerProcess> Others { get; } = [];

    public EtcdClientOptions Options { get; }

    /// <summary>A client that knows all members.</summary>
    public EtcdClient Client { get; }

    public ServerProcess AnyMember => Members[Random.Shared.Next(Members.Count)];

    /// <summary>A client that knows only one member, which is chosen at random.</summary>
    public EtcdClient AnyClient => ClientOf(AnyMember);

    /// <summary>Repeats a call until it is not refused.</summary>
    public static async Task<T> RetryAsync<T>(Func<Task<T>> call, CancellationToken cancellation)
    {
        while (true)
        {
            try
            {
                return await call();
            }
            catch (Exception e) when (e is EtcdException or RpcException)
            {
                await Task.Delay(RetryPause, cancellation);
            }
        }
    }

    public EtcdClient ClientOf(ServerProcess member) => _clients[member];

    public EtcdClient NewClient(string url) => new(Options with { Endpoints = [url] });

    /// <summary>Prepares a member. If it is not one of <see cref="Members"/>, it joins them.</summary>
    public ServerProcess NewMember(string name) => new(name, _scheme, member =>
    [
        $"--name={name}", "--data-dir=data",
        $"--listen-client-urls={member.ClientUrl}", $"--advertise-client-urls={member.ClientUrl}",
        $"--listen-peer-urls={member.PeerUrl}", $"--initial-advertise-peer-urls={member.PeerUrl}",
        "--initial-cluster=" + string.Join(',', Members.Union([member]).Select(static m => $"{m.Name}={m.PeerUrl}")),
        "--initial-cluster-state=" + (Members.Contains(member) ? "new" : "existing"),
        .. _flags(member),
    ]);

    /// <summary>Starts the servers that do not run, and waits until every member serves linearizable reads.</summary>
    public async Task StartAsync(CancellationToken cancellation)
    {
        foreach (ServerProcess server in Members.Concat(Others).Where(static server => !server.IsRunning))
        {
            server.Start();
        }

        foreach (ServerProcess member in Members)
        {
            await RetryAsync(() => ClientOf(member).GetAsync("/", cancellation), cancellation);
        }
    }

    /// <summary>Returns a client of the leader, which must be one of <see cref="Members"/>.</summary>
    public async Task<EtcdClient> FindLeaderAsync(CancellationToken cancellation)
    {
        while (true)
        {
            EtcdClient client = AnyClient;
            StatusResponse status = await client.Maintenance.StatusAsync(cancellation);
            if (status.Leader == status.Header.MemberId)
            {
                return client;
            }

            await Task.Delay(RetryPause, cancellation);
        }
    }

    /// <summary>Kills the servers.</summary>
    public void Dispose()
    {
        foreach (ServerProcess server in Members.Concat(Others.ToArray()))
        {
            server.Dispose();
        }
    }
}
