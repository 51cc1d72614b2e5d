using System.Collections.Immutable;
using Netcd.Core.Replication.Peers;
using Netcd.Protocol.Rpc;
using Netcd.Raft;
using Netcd.Simulation.World;
using Member = Netcd.Core.State.Membership.Member;

namespace Netcd.Core.Tests.Clusters;

/// <summary>Transport and calls of one member of a <see cref="TestCluster"/>: everything is an event of the schedule.</summary>
internal sealed class TestTransport(string url, TestNetwork network, SimWorld world) : IPeerTransport, IPeerCalls
{
    private readonly Dictionary<ulong, string> _peers = [];
    private readonly Dictionary<ulong, string> _remotes = [];
    private readonly DateTimeOffset _started = world.Clock.GetUtcNow();

    public IPeerHandler? Handler { get; private set; }

    public string Url => url;

    public void Start(IPeerHandler handler)
    {
        Handler = handler;
        network.Attach(url, this);
    }

    public void Send(in Message message)
    {
        Message sent = Copy(network.Rewrite(message));
        if (Target(message.To) is not { } target)
        {
            Handler!.ReportUnreachable(message.To);
            return;
        }

        target.Take(sent, this);
    }

    public void SendSnapshot(OutgoingSnapshot snapshot)
    {
        var database = new byte[snapshot.Database.Size];
        Message message = Copy(snapshot.Message);
        try
        {
            int read = network.SendsDigests ? snapshot.ReadAt(0, database) : snapshot.Database.ReadAt(0, database);
            Assert.Equal(database.Length, read);
        }
        catch (Storage.InvalidDatabaseException)
        {
            Handler!.ReportSnapshot(message.To, succeeded: false);
            return;
        }
        finally
        {
            snapshot.Dispose();
        }

        bool taken = Target(message.To) is { } target
            && target.Handler!.Admits(Handler!.MemberId, Handler.BootstrapId, Handler.PeerUrls)
            && target.TakeSnapshot(message, database);
        network.Snapshots += taken ? 1 : 0;
        Handler!.ReportSnapshot(message.To, taken);
    }

    public void AddPeer(ulong id, IReadOnlyList<string> urls)
    {
        _remotes.Remove(id);
        _peers[id] = urls[0];
    }

    public void AddRemote(ulong id, IReadOnlyList<string> urls) => _remotes[id] = urls[0];

    public void UpdatePeer(ulong id, IReadOnlyList<string> urls) => _peers[id] = urls[0];

    public void RemovePeer(ulong id)
    {
        // Its streams end, and it learns why when it dials again. A successor at the same URL is not affected.
        TestTransport? removed = Target(id) is { } target && target.Handler?.MemberId == id ? target : null;
        _peers.Remove(id);
        network.Schedule.Add(TimeSpan.FromMilliseconds(100), () =>
        {
            if (!world.IsKilled && network.Find(removed?.Url ?? "", url) == this)
            {
                removed?.Handler!.OnRemoved(Handler!.MemberId);
            }
        });
    }

    public void RemoveAllPeers() => _peers.Clear();

    public DateTimeOffset? ActiveSince(ulong id) => Target(id)?._started;

    public void Stop() => network.Detach(url);

    public Task<PeerResult<PeerMembers>> GetMembersAsync(string to, TimeSpan timeout, CancellationToken cancellation) =>
        AskAsync(to, handler => new ValueTask<PeerResult<PeerMembers>>(PeerResult<PeerMembers>.Of(
            network.WithoutDataReport.Contains(to)
                ? handler.ListMembers() with { HasData = null, Origin = null }
                : handler.ListMembers())));

    public Task<PeerResult<PeerVersions>> GetVersionsAsync(string to, TimeSpan timeout, CancellationToken cancellation) =>
        AskAsync(to, handler => new ValueTask<PeerResult<PeerVersions>>(PeerResult<PeerVersions>.Of(network.OtherReleases.GetValueOrDefault(to) ?? handler.Versions)));

    public Task<PeerResult<bool>> IsDowngradeEnabledAsync(string to, TimeSpan timeout, CancellationToken cancellation) =>
        AskAsync(to, handler => handler.IsDowngradeEnabledAsync());

    public Task<PeerResult<PeerHash>> GetHashKvAsync(string to, ulong clusterId, long revision, TimeSpan timeout, CancellationToken cancellation) =>
        AskAsync(to, handler => new ValueTask<PeerResult<PeerHash>>(handler.HashKv(revision)));

    public Task<PeerResult<bool>> IsMemberAsync(
        string url, Core.State.Membership.ClusterMembership own, TimeSpan timeout, CancellationToken cancellation) =>
        AskAsync<bool>(url, h => new(PeerResult<bool>.Of(h != Handler && h.MemberId == own.LocalId)));

    public Task<PeerResult<FingerprintAnswer>> GetFingerprintAsync(
        string to, FingerprintQuestion question, TimeSpan timeout, CancellationToken cancellation) =>
        AskAsync<FingerprintAnswer>(to, handler => new(PeerResult<FingerprintAnswer>.Of(
            network.WithoutFingerprints.Overlaps([url, to])
                ? FingerprintAnswer.Unsupported
                : handler.FingerprintFor(question))));

    public Task<PeerResult<ImmutableArray<Member>>> PromoteAsync(string to, ulong id, string? token, TimeSpan timeout, CancellationToken cancellation) =>
        AskAsync(to, handler => handler.PromoteAsync(id));

    public Task<PeerResult<ImmutableArray<Member>>> RejoinAsync(string to, Member lost, TimeSpan timeout, CancellationToken cancellation) =>
        AskAsync(to, handler => handler.RejoinAsync(lost));

    public Task<PeerResult<long>> RenewLeaseAsync(string to, long leaseId, TimeSpan timeout, CancellationToken cancellation) =>
        AskAsync(to, handler => handler.RenewLeaseAsync(leaseId, cancellation));

    public Task<PeerResult<EncodedLease>> GetLeaseAsync(string to, LeaseTimeToLiveRequest request, TimeSpan timeout, CancellationToken cancellation) =>
        AskAsync(to, handler => handler.GetLeaseAsync(request));

    private async Task<PeerResult<T>> AskAsync<T>(string to, Func<IPeerHandler, ValueTask<PeerResult<T>>> ask)
    {
        network.CallsOnTheWay++;
        await Task.Delay(network.CallTime, world.Clock);
        network.CallsOnTheWay--;
        return network.Find(url, to)?.Handler is { } handler ? await ask(handler) : PeerResult<T>.NoAnswer("connection refused");
    }

    private static Message Copy(in Message message)
    {
        Assert.True(RaftCodec.TryDecodeMessage(RaftCodec.Encode(message), out Message copy));
        return copy;
    }

    private TestTransport? Target(ulong id) =>
        (_peers.GetValueOrDefault(id) ?? _remotes.GetValueOrDefault(id)) is { } to ? network.Find(url, to) : null;

    private TimeSpan DelayFrom(TestTransport from) =>
        network.Schedule.SmallDelay() + TimeSpan.FromMilliseconds(0.2) + network.Delay(from.Url, url);

    private void Take(Message message, TestTransport from) => network.Schedule.Add(DelayFrom(from), () =>
    {
        if (world.IsKilled || network.Find(from.Url, url) != this)
        {
            return;
        }

        if (!Handler!.Admits(from.Handler!.MemberId, from.Handler.BootstrapId, from.Handler.PeerUrls))
        {
            return;
        }

        Handler.OnRaises(from.Handler.MemberId, !network.WithoutRaises.Contains(from.Url));
        PeerReceipt receipt = Handler.Receive(message);
        if (receipt == PeerReceipt.SenderRemoved)
        {
            from.Handler!.OnRemoved(Handler.MemberId);
            return;
        }

        // A replacement has the URL of its predecessor, so a lagging peer may send it the predecessor's messages.
        if (receipt == PeerReceipt.WrongReceiver && message.To != Handler.MemberId)
        {
            return;
        }

        Assert.True(receipt == PeerReceipt.Accepted, $"{receipt}: {message}");
        if (!_peers.ContainsKey(message.From))
        {
            AddRemote(message.From, from.Handler!.PeerUrls);
        }
    });

    private bool TakeSnapshot(Message message, byte[] database)
    {
        try
        {
            using IIncomingSnapshot? incoming = Handler!.BeginSnapshot(message, out _);
            if (incoming is null)
            {
                return false;
            }

            foreach (byte[] part in database.Chunk(1000))
            {
                incoming.Write(part);
            }

            return incoming.Complete() == PeerReceipt.Accepted;
        }
        catch (IOException)
        {
            return false;
        }
    }
}
