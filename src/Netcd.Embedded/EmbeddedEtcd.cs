using Netcd.Client;
using Netcd.Server.Hosting;
using Netcd.Server.Options.Validation;
using Netcd.Server.Startup;
using Netcd.Storage.Disk.Local;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Embedded;

/// <summary>
/// An etcd member that runs inside this process and stores its data on disk. It can run alone or form a cluster with
/// other processes. All members of this class are thread-safe.
/// </summary>
/// <example>
/// <code>
/// await using var etcd = await EmbeddedEtcd.StartAsync(new EmbeddedEtcdOptions { DataDirectory = "data" });
/// await using EtcdClient client = etcd.CreateClient();
/// await client.Kv.PutAsync("greeting", "hello");
/// </code>
/// </example>
public sealed class EmbeddedEtcd : IAsyncDisposable
{
    private const string Host = "embedded";

    private readonly HostedMember _member;

    private EmbeddedEtcd(HostedMember member) => _member = member;

    /// <summary>
    /// The URL at which other programs reach this member, with the port that was actually bound. Several URLs are
    /// separated by commas. It is null if <see cref="EmbeddedEtcdOptions.ClientUrl"/> was not set.
    /// </summary>
    public string? ClientUrl { get; private init; }

    /// <summary>
    /// A task that completes when the member has stopped, either through <see cref="DisposeAsync"/> or because it was
    /// removed from its cluster. It fails with a <see cref="MemberFaultedException"/> after a fatal error such as a
    /// disk failure. You must still dispose the instance then.
    /// </summary>
    public Task Stopped => _member.Stopped;

    /// <summary>
    /// Starts a member. The task completes when the member serves clients, which in a cluster requires a majority of
    /// the members to be running.
    /// </summary>
    /// <param name="options">The data directory and the other settings.</param>
    /// <param name="cancellation">
    /// Cancels startup and stops the member. It has no effect once the task has completed.
    /// </param>
    /// <exception cref="MemberStartException">
    /// The member cannot start, for example because a port or the directory is in use, a setting is invalid or the data
    /// is damaged.
    /// </exception>
    /// <exception cref="OperationCanceledException">Startup was canceled.</exception>
    public static Task<EmbeddedEtcd> StartAsync(EmbeddedEtcdOptions options, CancellationToken cancellation = default) =>
        StartAsync(options, TextLog.Of(options.Log), cancellation);

    /// <summary>Creates a client that talks to this member without a network. The caller must dispose it.</summary>
    /// <param name="options">The client's settings, or null for the defaults. Endpoints in them are ignored.</param>
    public EtcdClient CreateClient(EtcdClientOptions? options = null) => ClientOf(options, () => Task.FromResult(this));

    /// <summary>
    /// Stops the member gracefully. Calls in progress get up to three seconds to finish, a leader transfers its
    /// leadership, and all data is flushed to disk. Calling this again has no further effect.
    /// </summary>
    public async ValueTask DisposeAsync() => await _member.StopAsync();

    internal static async Task<EmbeddedEtcd> StartAsync(EmbeddedEtcdOptions options, ILog log, CancellationToken cancellation)
    {
        var member = new HostedMember(ServerOptions.Of(options), new LocalDisk(), log, new MetricRegistry());
        try
        {
            await member.StartAsync().WaitAsync(cancellation);
            return new EmbeddedEtcd(member)
            {
                ClientUrl = options.ClientUrl is null ? null : string.Join(',', member.Server!.ClientListeners.Select(static port => $"{(port.Tls is null ? "http" : "https")}://{EndPoints.Format(port.BoundEndPoint)}")),
            };
        }
        catch
        {
            await member.StopAsync();
            throw;
        }
    }

    /// <summary>Creates a client whose calls wait until the member has started.</summary>
    internal static EtcdClient ClientOf(EtcdClientOptions? options, Func<Task<EmbeddedEtcd>> startedAsync) =>
        InProcessClient.Create(options, [Host], async _ => await (await startedAsync())._member.Server!.DialAsync());
}
