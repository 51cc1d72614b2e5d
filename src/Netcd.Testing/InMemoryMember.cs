using System.Net;
using System.Net.Sockets;
using Netcd.Client;
using Netcd.Core.Host;
using Netcd.Rpc;
using Netcd.Server.Hosting;
using Netcd.Server.Startup.Parts;
using Netcd.Storage.Disk.Memory;
using Netcd.Telemetry.Metrics;
using Netcd.Testing.Network;

namespace Netcd.Testing;

/// <summary>
/// A member of an <see cref="InMemoryEtcd"/> that a test can kill, restart and isolate. If that removes the leader, the
/// other members elect a new one without waiting for the election timeout. Thread-safe; concurrent operations run one
/// after another.
/// </summary>
public sealed class InMemoryMember
{
    private readonly InMemoryEtcd _cluster;
    private readonly SemaphoreSlim _gate = new(1);
    private MemberRun? _run;
    private ReservedPort? _port;
    private bool _hasLostDisk;

    internal InMemoryMember(InMemoryEtcd cluster, string name)
    {
        _cluster = cluster;
        Name = name;
        PeerUrl = $"http://{name}.invalid:2380";
    }

    /// <summary>The member's name, such as <c>m1</c>.</summary>
    public string Name { get; }

    /// <summary>Whether the member is running.</summary>
    public bool IsRunning => _run is { Failure: null };

    /// <summary>Whether the member considers itself the leader.</summary>
    public bool IsLeader => Member?.Raft.View.IsLeader == true;

    /// <summary>Whether the member is cut off from the other members.</summary>
    public bool IsIsolated => _cluster.Network.IsIsolated(PeerUrl);

    /// <summary>The error that stopped the member, or null if it is running or was stopped on request.</summary>
    public Exception? Failure => _run?.Failure;

    /// <summary>
    /// The URL for other programs, such as <c>http://127.0.0.1:43210</c>, or null without
    /// <see cref="InMemoryEtcdOptions.OpenPorts"/> and while the member is down. A restart keeps the port.
    /// </summary>
    public string? Url => _run?.Server.ClientListeners.FirstOrDefault()?.BoundEndPoint is IPEndPoint port ? $"http://{port}" : null;

    internal string PeerUrl { get; }

    /// <summary>Where its data is.</summary>
    internal MemoryDisk Disk { get; private set; } = new();

    /// <summary>Whether it has lost a disk with which it belonged to the cluster, and joined anew.</summary>
    internal bool HasJoined { get; private set; }

    /// <summary>The member itself, while it runs.</summary>
    internal EtcdMember? Member => _run is { Failure: null } run ? run.Server.Member : null;

    /// <summary>The member itself, for the steps that start its cluster.</summary>
    /// <exception cref="MemberStartException">It has stopped. The inner exception is the cause.</exception>
    internal EtcdMember StartingMember =>
        Member ?? throw new MemberStartException($"member {Name} has stopped: {Failure?.Message}", Failure);

    /// <summary>Creates a client that uses only this member, so its calls fail while the member is down.</summary>
    /// <param name="options">The client's options, as for <see cref="InMemoryEtcd.CreateClient"/>.</param>
    public EtcdClient CreateClient(EtcdClientOptions? options = null) => _cluster.ClientOf(options, [this]);

    /// <summary>
    /// Simulates a power failure, which breaks the member's connections and loses everything that was not synced to its
    /// disk. The task completes once the other members have a leader, if they have a quorum. Does nothing if the member
    /// is down.
    /// </summary>
    public Task KillAsync() => EndAsync(isKilled: true, losesDisk: false);

    /// <summary>
    /// Stops the member gracefully, which transfers its leadership and flushes its data. Does nothing if it is down.
    /// </summary>
    public Task StopAsync() => EndAsync(isKilled: false, losesDisk: false);

    /// <summary>
    /// Kills the member and discards its data. At the next restart, a single member bootstraps a new cluster. In a
    /// larger cluster, the member is removed and added again, as an operator would do it.
    /// </summary>
    public void LoseDisk() => _ = EndAsync(isKilled: true, losesDisk: true);

    /// <summary>Cuts the connections to all other members. Clients can still reach this member.</summary>
    public void Isolate() => ChangeIsolation(true);

    /// <summary>Restores the connections to the other members.</summary>
    public void Rejoin() => ChangeIsolation(false);

    /// <summary>
    /// Starts the member from its disk, after stopping it if it is running. The task completes once the member serves
    /// clients. If it is isolated or there is no quorum, the task completes once the member is waiting for the others.
    /// </summary>
    /// <param name="cancellation">Cancels the start.</param>
    /// <exception cref="MemberStartException">A member cannot start. The message gives the reason.</exception>
    public async Task RestartAsync(CancellationToken cancellation = default)
    {
        await StopAsync();
        await _gate.WaitAsync(cancellation);
        try
        {
            if (_hasLostDisk && _cluster.Members.Count > 1)
            {
                await _cluster.ReplaceAsync(this);
                HasJoined = true;
            }

            _hasLostDisk = false;
            await OpenAsync(cancellation);
            Task started = _run!.StartAsync();
            await Elections.WaitForReplayAsync(_run.Server.Member, started, cancellation);
            if (await _cluster.ElectAsync() && !IsIsolated)
            {
                await started.WaitAsync(cancellation);
            }
        }
        finally
        {
            _gate.Release();
        }
    }

    /// <summary>Returns the URL of the member's client port, which the first call chooses.</summary>
    internal string ReserveUrl() => (_port ??= new ReservedPort()).Url;

    /// <summary>Builds the member on its disk.</summary>
    internal async Task OpenAsync(CancellationToken cancellation)
    {
        var peers = new MemoryPeers(PeerUrl, _cluster.Network);
        var dependencies = new ServerDependencies(Disk, _cluster.Log, new MetricRegistry()) { Peers = peers, ExpiryClock = _cluster.Clock, HasFastDisk = true };
        _run = new MemberRun(await MemberRun.OpenAsync(_cluster.OptionsOf(this), dependencies, cancellation), peers);
    }

    /// <summary>Lets it take part. Ends when it serves clients.</summary>
    internal Task StartAsync() => _run!.StartAsync();

    /// <summary>A connection to it.</summary>
    /// <exception cref="SocketException">It is down.</exception>
    /// <exception cref="HandshakeException">It has stopped by itself; the message tells why.</exception>
    internal ValueTask<Stream> DialAsync() => _run switch
    {
        null => throw new SocketException((int)SocketError.ConnectionRefused),
        { Failure: { } reason } => throw new HandshakeException($"member {Name} has stopped: {reason.Message}", isLasting: true, reason),
        { } run => run.Server.DialAsync(),
    };

    /// <summary>Ends it with its cluster.</summary>
    internal Task DisposeAsync() => EndAsync(isKilled: true, losesDisk: false, isLast: true);

    private async Task EndAsync(bool isKilled, bool losesDisk, bool isLast = false)
    {
        await _gate.WaitAsync();
        try
        {
            if (_run is { } run)
            {
                _run = null;
                if (isKilled)
                {
                    await run.KillAsync(isLast ? static () => { } : () => Disk = Disk.AfterPowerLoss());
                }
                else
                {
                    await run.StopAsync();
                }
            }

            if (isLast)
            {
                _port?.Dispose();
            }

            if (losesDisk)
            {
                Disk = new MemoryDisk();
                _hasLostDisk = true;
            }
        }
        finally
        {
            _gate.Release();
        }

        if (!isLast)
        {
            await _cluster.ElectAsync();
        }
    }

    private void ChangeIsolation(bool isIsolated)
    {
        _cluster.Network.Isolate(PeerUrl, isIsolated);
        _ = _cluster.ElectAsync();
    }
}
