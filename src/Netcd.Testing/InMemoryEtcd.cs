using Netcd.Client;
using Netcd.Core.Host;
using Netcd.Core.Membership;
using Netcd.Core.State.Leases;
using Netcd.Core.State.Membership;
using Netcd.Embedded;
using Netcd.Protocol.Errors;
using Netcd.Server.Hosting;
using Netcd.Server.Startup.Parts;
using Netcd.Telemetry.Logging;
using Netcd.Testing.Network;
using EtcdUrl = Netcd.Server.Hosting.EtcdUrl;

namespace Netcd.Testing;

/// <summary>
/// A cluster of real netcd members for tests. It runs in this process with its disks in memory, shares nothing with
/// other clusters and leaves nothing behind, so each test can have its own. Thread-safe.
/// </summary>
/// <example>
/// <code>
/// await using var etcd = await InMemoryEtcd.StartAsync();
/// await using EtcdClient client = etcd.CreateClient();
/// await client.Kv.PutAsync("greeting", "hello");
/// </code>
/// </example>
public sealed class InMemoryEtcd : IAsyncDisposable
{
    private const int MostMembers = 7;
    private const int ConcurrentRevocations = 256;

    private readonly InMemoryEtcdOptions _options;
    private readonly Elections _elections;

    private InMemoryEtcd(int members, TimeProvider clock, InMemoryEtcdOptions options)
    {
        _options = options;
        Clock = clock;
        Log = TextLog.Of(options.Log);
        Members = [.. Enumerable.Range(1, members).Select(number => new InMemoryMember(this, $"m{number}"))];
        _elections = new Elections(Members);
    }

    /// <summary>The members, starting with <c>m1</c>.</summary>
    public IReadOnlyList<InMemoryMember> Members { get; }

    /// <summary>The current leader, or null if there is none.</summary>
    public InMemoryMember? Leader => _elections.Leader;

    internal MemoryNetwork Network { get; } = new();

    internal TimeProvider Clock { get; }

    internal ILog Log { get; }

    /// <summary>Starts a cluster and waits until it serves clients.</summary>
    /// <param name="members">The number of members, from 1 to 7.</param>
    /// <param name="clock">
    /// The clock for leases, tokens and automatic compaction, or null for the system's. Advancing a fake clock acts as
    /// if every process had been paused, so it also expires leases that are being renewed. Elections and requests use
    /// real time.
    /// </param>
    /// <param name="options">The members' settings, or null for the defaults.</param>
    /// <param name="cancellation">Cancels the start.</param>
    /// <exception cref="ArgumentOutOfRangeException">The number of members is not between 1 and 7.</exception>
    /// <exception cref="MemberStartException">A member cannot start. The message gives the reason.</exception>
    public static async Task<InMemoryEtcd> StartAsync(int members = 1, TimeProvider? clock = null, InMemoryEtcdOptions? options = null, CancellationToken cancellation = default)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(members, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(members, MostMembers);
        var etcd = new InMemoryEtcd(members, clock ?? TimeProvider.System, options ?? new InMemoryEtcdOptions());
        try
        {
            await etcd.StartAsync(cancellation);
            return etcd;
        }
        catch
        {
            await etcd.DisposeAsync();
            throw;
        }
    }

    /// <summary>
    /// Creates a client that connects in memory and fails over between the members. Dispose it after use.
    /// </summary>
    /// <param name="options">The client's options, or null for the defaults. The endpoints are ignored.</param>
    public EtcdClient CreateClient(EtcdClientOptions? options = null) => ClientOf(options, Members);

    /// <summary>
    /// Waits until every lease that has expired by the cluster's clock is revoked. Call it after advancing the clock.
    /// When the task completes, the keys of those leases are gone, also for a read through another member unless that
    /// read is serializable.
    /// </summary>
    /// <param name="cancellation">Cancels the wait.</param>
    /// <exception cref="InvalidOperationException">The cluster has no quorum, or cannot revoke a lease.</exception>
    public async Task WaitForExpiryAsync(CancellationToken cancellation = default)
    {
        if (!await ElectAsync().WaitAsync(cancellation) || Leader?.Member is not { } leader)
        {
            throw new InvalidOperationException(
                "Leases do not expire without a quorum. Restart or rejoin a majority of the members first.");
        }

        // The leader looks for expired leases twice a second, but the test's clock may never reach its next check.
        ILeaseProposer proposer = leader.Leases;
        foreach (long[] leases in leader.Lessor.Expired().Chunk(ConcurrentRevocations))
        {
            await Task.WhenAll(leases.Select(id => proposer.RevokeExpiredAsync(id).AsTask())).WaitAsync(cancellation);
            if (leases.Any(leader.Lessor.Exists))
            {
                throw new InvalidOperationException(
                    "An expired lease was not revoked, because the leader was lost or the cluster refuses writes.");
            }
        }
    }

    /// <summary>Stops all members immediately and discards their data.</summary>
    public async ValueTask DisposeAsync() => await Task.WhenAll(Members.Select(static member => member.DisposeAsync()));

    internal EtcdClient ClientOf(EtcdClientOptions? options, IReadOnlyList<InMemoryMember> members)
    {
        options ??= new EtcdClientOptions();
        if (_options.RootPassword is { } password && options is { User: null, Token: null, TokenProvider: null })
        {
            options = options with { User = "root", Password = password };
        }

        if (Clock != TimeProvider.System && options.Clock == TimeProvider.System)
        {
            options = options with { Clock = new ClientClock(Clock) };
        }

        return InProcessClient.Create(options, members.Select(static member => member.Name), name => Members.Single(member => member.Name == name).DialAsync());
    }

    /// <summary>Lets the members that are connected elect a leader at once, if they have none.</summary>
    /// <returns>Whether there is a leader.</returns>
    internal Task<bool> ElectAsync() => _elections.RunAsync();

    /// <summary>Removes a member that has lost its disk from the cluster and adds it again, with a new id.</summary>
    /// <exception cref="MemberStartException">The others cannot do that.</exception>
    internal async Task ReplaceAsync(InMemoryMember member)
    {
        if (member.IsIsolated)
        {
            throw new MemberStartException(
                $"member {member.Name} has lost its disk, and cannot join while it is isolated. Call Rejoin first");
        }

        EtcdError error = EtcdError.NoLeader;
        if (await ElectAsync() && Leader?.Member is { } leader)
        {
            // A new leader may not have applied the latest membership yet.
            error = await leader.Kv.ReadBarrierAsync();

            // After a failed start, the cluster knows the member by an ID that it has never used.
            Member? old = leader.Membership.View.Members.FirstOrDefault(m => m.PeerUrls.Contains(member.PeerUrl));
            if (error == EtcdError.None && old is not null)
            {
                (error, _) = await leader.Members.ProposeRemovalAsync(old.Id);
            }

            if (error == EtcdError.None)
            {
                (error, _) = await leader.Members.ProposeAdditionAsync([member.PeerUrl], isLearner: false, out _);
            }
        }

        if (error != EtcdError.None)
        {
            throw new MemberStartException($"member {member.Name} has lost its disk, and the others cannot replace it: {error.Message()}");
        }
    }

    /// <summary>How a member is started.</summary>
    internal EtcdOptions OptionsOf(InMemoryMember member)
    {
        EtcdUrl[] clientUrls = [UrlOf(_options.OpenPorts ? member.ReserveUrl() : InProcessClient.UrlOf(member.Name))];
        var options = new EtcdOptions
        {
            Name = member.Name,
            DataDir = "/data",
            Urls = new UrlOptions { ListenPeer = [], ListenClient = _options.OpenPorts ? clientUrls : [], AdvertisePeer = [UrlOf(member.PeerUrl)], AdvertiseClient = clientUrls },
            Cluster = new ClusterOptions { InitialCluster = string.Join(',', Members.Select(static each => $"{each.Name}={each.PeerUrl}")), IsNew = !member.HasJoined },

            // The cluster holds its own elections, and a busy test machine must not cause others.
            Raft = new RaftOptions { InitialElectionTickAdvance = false, FastFailover = false },
            Storage = new StorageOptions { QuotaBytes = _options.QuotaBytes ?? 0 },
            Auth = new AuthOptions { BcryptCost = 4 },
        };
        if (_options.Release is { } release)
        {
            options = options with { Member = options.Member with { Release = EtcdRelease.Parse(release) ?? throw Unknown(release) } };
        }

        return _options.Configure?.Invoke(options) ?? options;
    }

    private static MemberStartException Unknown(string release) =>
        new($"InMemoryEtcdOptions.Release is \"{release}\", which netcd cannot emulate. Use "
            + $"{string.Join(", ", EtcdRelease.All.Select(static known => known.Line.MajorMinor))} or null");

    private static EtcdUrl UrlOf(string text) => new("http", text["http://".Length..], "", text);

    private async Task StartAsync(CancellationToken cancellation)
    {
        await Task.WhenAll(Members.Select(member => member.OpenAsync(cancellation)));
        Task started = Task.WhenAll(Members.Select(static member => member.StartAsync()));
        await _elections.FoundAsync(cancellation);
        await started.WaitAsync(cancellation);
        if (_options.RootPassword is { } password)
        {
            // This uses no client, whose timeouts would fail the start on a busy machine.
            foreach (InMemoryMember each in Members)
            {
                EtcdMember member = each.StartingMember;

                // After the first member, this only waits until the others have applied its changes.
                await member.Kv.ReadBarrierAsync();
                await RootAccount.EnableAsync(member.Auth, member.Members, password, Log, cancellation);
            }
        }
    }
}
