using System.Collections.Concurrent;
using System.Collections.Immutable;
using Netcd.Core.Membership;
using Netcd.Core.Replication.Peers;
using Netcd.Protocol.Rpc;
using Netcd.Raft;
using Netcd.Server.Startup.Parts;
using Member = Netcd.Core.State.Membership.Member;

namespace Netcd.Testing.Network;

/// <summary>One member's end of a <see cref="MemoryNetwork"/>. Thread-safe.</summary>
/// <param name="url">Peer URL of the member.</param>
/// <param name="network">Knows the others.</param>
internal sealed class MemoryPeers(string url, MemoryNetwork network) : IInProcessPeers
{
    private const int SnapshotPart = 1 << 20;

    private readonly ConcurrentDictionary<ulong, string> _peers = new();
    private readonly ConcurrentDictionary<ulong, string> _remotes = new();

    /// <summary>Peer URL of the member.</summary>
    public string Url => url;

    /// <summary>Whether nothing that the member says arrives any more.</summary>
    public bool IsStopped { get; private set; }

    /// <summary>The member behind it, once it takes messages.</summary>
    public IPeerHandler? Handler { get; private set; }

    /// <inheritdoc/>
    public void Start(IPeerHandler handler)
    {
        Handler = handler;
        network.Attach(this);
    }

    /// <inheritdoc/>
    public void Send(in Message message)
    {
        if (Find(message.To) is { } to)
        {
            to.Receive(message, this);
        }
        else if (_peers.ContainsKey(message.To))
        {
            Handler!.ReportUnreachable(message.To);
        }
    }

    /// <inheritdoc/>
    public void SendSnapshot(OutgoingSnapshot snapshot) => _ = Task.Run(() =>
    {
        ulong to = snapshot.Message.To;
        bool isTaken = false;
        try
        {
            isTaken = Find(to) is { } receiver && receiver.Take(snapshot, () => Find(to) == receiver);
        }
        catch (Exception e) when (e is IOException or InvalidDataException or ObjectDisposedException)
        {
            // The receiver stopped meanwhile, or its disk is full: raft sends another one.
        }
        finally
        {
            snapshot.Dispose();
            Handler!.ReportSnapshot(to, isTaken);
        }
    });

    /// <inheritdoc/>
    public void AddPeer(ulong id, IReadOnlyList<string> urls)
    {
        _remotes.TryRemove(id, out _);
        if (_peers.TryAdd(id, urls[0]) && Find(id) is { } other)
        {
            Meet(other);
            other.Meet(this);
        }
    }

    /// <inheritdoc/>
    public void AddRemote(ulong id, IReadOnlyList<string> urls)
    {
        if (!_peers.ContainsKey(id))
        {
            _remotes.TryAdd(id, urls[0]);
        }
    }

    /// <inheritdoc/>
    public void UpdatePeer(ulong id, IReadOnlyList<string> urls)
    {
        if (_peers.TryGetValue(id, out string? known))
        {
            _peers.TryUpdate(id, urls[0], known);
        }
    }

    /// <inheritdoc/>
    public void RemovePeer(ulong id)
    {
        MemoryPeers? removed = Find(id);
        _peers.TryRemove(id, out _);
        if (removed?.Handler is { } handler && handler.MemberId == id)
        {
            handler.OnRemoved(Handler!.MemberId);
        }
    }

    /// <inheritdoc/>
    public void RemoveAllPeers() => _peers.Clear();

    /// <inheritdoc/>
    /// <remarks>A connection in memory is as good as an old one from the beginning: nobody has to wait until it has proved itself.</remarks>
    public DateTimeOffset? ActiveSince(ulong id) => _peers.ContainsKey(id) && Find(id) is not null ? DateTimeOffset.UnixEpoch : null;

    /// <inheritdoc/>
    public void Stop()
    {
        IsStopped = true;
        network.Detach(this);
    }

    /// <inheritdoc/>
    public Task<PeerResult<PeerMembers>> GetMembersAsync(string url, TimeSpan timeout, CancellationToken cancellation) =>
        AskAsync<PeerMembers>(url, static member => new(PeerResult<PeerMembers>.Of(member.ListMembers())), timeout, cancellation);

    /// <inheritdoc/>
    public Task<PeerResult<PeerVersions>> GetVersionsAsync(string url, TimeSpan timeout, CancellationToken cancellation) =>
        AskAsync<PeerVersions>(url, static member => new(PeerResult<PeerVersions>.Of(member.Versions)), timeout, cancellation);

    /// <inheritdoc/>
    public Task<PeerResult<bool>> IsDowngradeEnabledAsync(string url, TimeSpan timeout, CancellationToken cancellation) =>
        AskAsync(url, static member => member.IsDowngradeEnabledAsync(), timeout, cancellation);

    /// <inheritdoc/>
    public Task<PeerResult<PeerHash>> GetHashKvAsync(string url, ulong clusterId, long revision, TimeSpan timeout, CancellationToken cancellation) =>
        AskAsync<PeerHash>(url, member => new(member.HashKv(revision)), timeout, cancellation);

    /// <inheritdoc/>
    public Task<PeerResult<ImmutableArray<Member>>> PromoteAsync(string url, ulong id, string? token, TimeSpan timeout, CancellationToken cancellation) =>
        AskAsync(url, member => member.PromoteAsync(id), timeout, cancellation);

    /// <inheritdoc/>
    public Task<PeerResult<ImmutableArray<Member>>> RejoinAsync(string url, Member lost, TimeSpan timeout, CancellationToken cancellation) =>
        AskAsync(url, member => member.RejoinAsync(lost), timeout, cancellation);

    /// <inheritdoc/>
    public Task<PeerResult<long>> RenewLeaseAsync(string url, long leaseId, TimeSpan timeout, CancellationToken cancellation) =>
        AskAsync(url, member => member.RenewLeaseAsync(leaseId, cancellation), timeout, cancellation);

    /// <inheritdoc/>
    public Task<PeerResult<EncodedLease>> GetLeaseAsync(string url, LeaseTimeToLiveRequest request, TimeSpan timeout, CancellationToken cancellation) =>
        AskAsync(url, member => member.GetLeaseAsync(request), timeout, cancellation);

    public Task<PeerResult<bool>> IsMemberAsync(
        string url, Core.State.Membership.ClusterMembership own, TimeSpan timeout, CancellationToken cancellation) =>
        AskAsync<bool>(
            url, h => new(PeerResult<bool>.Of(h != Handler && h.MemberId == own.LocalId)), timeout, cancellation);

    public Task<PeerResult<FingerprintAnswer>> GetFingerprintAsync(
        string url, FingerprintQuestion question, TimeSpan timeout, CancellationToken cancellation) =>
        Task.FromResult(PeerResult<FingerprintAnswer>.Of(FingerprintAnswer.Unsupported));

    private MemoryPeers? Find(ulong id) => _peers.TryGetValue(id, out string? to) || _remotes.TryGetValue(id, out to) ? network.Find(this, to) : null;

    private void Meet(MemoryPeers other)
    {
        if (EtcdVersion.TryParse(other.Handler!.Versions.Server, out EtcdVersion version))
        {
            Handler!.OnRelease(other.Handler.MemberId, version);
            Handler.OnProgram(other.Handler.MemberId, PeerProgram.Netcd);
            Handler.OnRaises(other.Handler.MemberId, isSupported: true);
        }
    }

    private void Receive(in Message message, MemoryPeers from)
    {
        // Forwarded proposals and reads carry the name of the member that asked first.
        bool isForwarded = message.From != from.Handler!.MemberId;
        if (!isForwarded)
        {
            AddRemote(message.From, [from.Url]);
        }

        if (Handler!.Receive(message) == PeerReceipt.SenderRemoved && !isForwarded)
        {
            from.Handler.OnRemoved(Handler.MemberId);
        }
    }

    /// <summary>Takes a snapshot part by part, as long as the connection holds.</summary>
    private bool Take(OutgoingSnapshot snapshot, Func<bool> isConnected)
    {
        using IIncomingSnapshot? incoming = Handler!.BeginSnapshot(snapshot.Message, out _);
        byte[] part = new byte[Math.Min(SnapshotPart, snapshot.Database.Size)];
        for (long offset = 0; incoming is not null && isConnected();)
        {
            int count = snapshot.Database.ReadAt(offset, part);
            if (count == 0)
            {
                return incoming.Complete() == PeerReceipt.Accepted;
            }

            incoming.Write(part.AsSpan(0, count));
            offset += count;
        }

        return false;
    }

    private async Task<PeerResult<T>> AskAsync<T>(string to, Func<IPeerHandler, ValueTask<PeerResult<T>>> ask, TimeSpan timeout, CancellationToken cancellation)
    {
        if (network.Find(this, to)?.Handler is not { } handler)
        {
            return PeerResult<T>.NoAnswer("connection refused");
        }

        try
        {
            return await ask(handler).AsTask().WaitAsync(timeout, cancellation);
        }
        catch (TimeoutException)
        {
            return PeerResult<T>.NoAnswer("time-out");
        }
    }
}
