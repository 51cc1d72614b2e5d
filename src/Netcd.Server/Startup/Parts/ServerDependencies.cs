using Netcd.Server.Events;
using Netcd.Server.Hosting;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Server.Startup.Parts;

/// <summary>The services that a server uses. <c>Netcd.Testing</c> replaces them with in-memory versions.</summary>
/// <param name="Disk">The disk that holds the data directory.</param>
/// <param name="Log">The log.</param>
/// <param name="Metrics">The registry for the server's metrics.</param>
internal sealed record ServerDependencies(IDisk Disk, ILog Log, MetricRegistry Metrics)
{
    /// <summary>
    /// Runs after the ports are bound and before the data is opened. It returns the options for the member and must not
    /// change their URLs.
    /// </summary>
    public Func<EtcdOptions, Task<EtcdOptions>> PrepareAsync { get; init; } = Task.FromResult;

    /// <summary>The recent events. A host keeps them when it restarts the server for a repair.</summary>
    public EventJournal Events { get; init; } = new(TimeProvider.System);

    /// <summary>The clock for leases, tokens and automatic compaction.</summary>
    public TimeProvider ExpiryClock { get; init; } = TimeProvider.System;

    /// <summary>The network of members in this process, or null to use HTTP.</summary>
    public IInProcessPeers? Peers { get; init; }

    /// <summary>
    /// Whether disk operations never block for long. The member then runs on the thread pool, which starts and stops
    /// faster than dedicated threads.
    /// </summary>
    public bool HasFastDisk { get; init; }
}
