using System.Net;
using Netcd.Core.Host;
using Netcd.Core.Membership;
using Netcd.Rpc.Client;
using Netcd.Rpc.Server;
using Netcd.Server.Hosting;
using Netcd.Storage.Disk;
using Netcd.Storage.Disk.Local;
using Netcd.Telemetry.Metrics;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Support;

/// <summary>A whole server of one member in this process, on free ports and in a directory of its own.</summary>
internal sealed class RunningServer : IAsyncDisposable
{
    private const string AnyPort = "http://127.0.0.1:0";

    private readonly TempFolder _directory;
    private readonly EtcdServer _server;

    private RunningServer(TempFolder directory, EtcdServer server, MetricRegistry metrics, RecordingLog log)
    {
        (_directory, _server, Metrics, Log) = (directory, server, metrics, log);
        IPEndPoint port = _server.ClientListeners.First(static listener => listener.BoundEndPoint is IPEndPoint).BoundEndPoint as IPEndPoint ?? throw new InvalidOperationException("no port");
        Channel = new RpcChannel(port);
        Http = new HttpClient { BaseAddress = new Uri($"http://{port}") };
    }

    /// <summary>The member behind its ports.</summary>
    public EtcdMember Member => _server.Member;

    /// <summary>The queues of the member.</summary>
    public Core.Runtime.Scheduling.RequestScheduler Scheduler => _server.Member.Scheduler;

    /// <summary>What it counts.</summary>
    public MetricRegistry Metrics { get; }

    /// <summary>What it says.</summary>
    public RecordingLog Log { get; }

    /// <summary>To its gRPC methods.</summary>
    public RpcChannel Channel { get; }

    /// <summary>To its pages.</summary>
    public HttpClient Http { get; }

    /// <summary>Calls its gRPC methods as the JSON gateway does.</summary>
    public LocalChannel Gateway => _server.Gateway;

    /// <summary>Starts one whose cluster has decided on its version.</summary>
    /// <param name="release">What it stands for.</param>
    /// <param name="change">Changes its options.</param>
    /// <param name="disk">Its disk, or null for the real one.</param>
    public static async Task<RunningServer> StartAsync(
        EtcdRelease release, Func<EtcdOptions, EtcdOptions>? change = null, IDisk? disk = null)
    {
        var directory = new TempFolder();
        EtcdUrl[] urls = [new("http", "127.0.0.1:0", "", AnyPort)];
        var options = new EtcdOptions
        {
            DataDir = directory.Path,
            Urls = new UrlOptions { ListenPeer = urls, ListenClient = urls, AdvertisePeer = urls, AdvertiseClient = urls },
            Cluster = new ClusterOptions { InitialCluster = "default=" + AnyPort },
        };
        options = options with { Member = options.Member with { Release = release } };
        var metrics = new MetricRegistry();
        var log = new RecordingLog();
        EtcdServer server = await EtcdServer.OpenAsync(
            change?.Invoke(options) ?? options, disk ?? new LocalDisk(), log, metrics, default);
        await server.StartAsync(default);

        // The leader settles the version of the cluster, and each member then that of its database.
        string line = release.Line.ToString();
        await Soon.TrueAsync(() => server.Member.Maintenance.Versions is var versions && versions.Cluster == line && (versions.Storage ?? line) == line);
        return new RunningServer(directory, server, metrics, log);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        Http.Dispose();
        Channel.Dispose();
        await _server.DisposeAsync();
        _directory.Dispose();
    }
}
