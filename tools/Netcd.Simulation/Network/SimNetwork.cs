using Netcd.Core.Replication.Peers;
using Netcd.Raft;
using Netcd.Simulation.Cluster;

namespace Netcd.Simulation.Network;

/// <summary>
/// What lies between the members. Messages travel encoded, as over a real wire, one way at a time, with the faults of their link.
/// A process that ends breaks its connections: what was under way to or from it is lost.
/// </summary>
internal sealed class SimNetwork
{
    private const int SnapshotPart = 4 << 10;
    private const int PacketHeaders = 52;

    private static readonly TimeSpan ShortestRetransmission = TimeSpan.FromMilliseconds(200);

    private readonly SimCluster _cluster;
    private readonly Random _random;
    private readonly Dictionary<(int From, int To), Link> _links = [];
    private readonly Dictionary<int, SimPeers> _running = [];

    internal SimNetwork(SimCluster cluster, Random random)
    {
        _cluster = cluster;
        _random = random;
    }

    /// <summary>Messages that arrived.</summary>
    public long Delivered { get; private set; }

    /// <summary>How far the delays of the <see cref="Geography"/> have grown, from 0 to 1.</summary>
    public double Grown { get; set; }

    /// <summary>The link of one direction.</summary>
    public Link this[SimMachine from, SimMachine to]
    {
        get
        {
            if (!_links.TryGetValue((from.Index, to.Index), out Link? link))
            {
                TimeSpan distance = _cluster.Settings.Geography?.DistanceOf(from.Index, to.Index) ?? TimeSpan.Zero;
                _links.Add((from.Index, to.Index), link = new Link { Distance = distance });
            }

            return link;
        }
    }

    /// <summary>Makes every link good again.</summary>
    public void Heal()
    {
        foreach (Link link in _links.Values)
        {
            link.Heal();
        }
    }

    /// <summary>Tells a member that its stream from another one has ended and a new connection was refused.</summary>
    internal void Refuse(SimMachine member, SimMachine by)
    {
        if (Running(member) is { } peers && by.MemberId is { } id && !this[member, by].IsCut && !this[by, member].IsCut)
        {
            peers.Process.After(3 * Delay(this[by, member]), () => peers.Handler!.OnConnectionRefused(id));
        }
    }

    internal void Register(SimPeers peers) => _running[peers.Machine.Index] = peers;

    internal void OnProcessEnded(SimMachine machine)
    {
        _running.Remove(machine.Index);
        foreach (SimPeers other in _running.Values)
        {
            other.Lost(machine.PeerUrl);
            Refuse(other.Machine, machine);
        }

        foreach (((int from, int to), Link link) in _links)
        {
            if (from == machine.Index || to == machine.Index)
            {
                link.Connection++;
            }
        }
    }

    /// <summary>The running end at a peer URL, when both directions work.</summary>
    internal SimPeers? Reach(SimMachine from, string url)
    {
        SimMachine? to = _cluster.MachineAt(url);
        return to is not null && !this[from, to].IsCut && !this[to, from].IsCut ? _running.GetValueOrDefault(to.Index) : null;
    }

    /// <summary>One way, with all faults of the link.</summary>
    internal TimeSpan Delay(Link link) =>
        (_cluster.Settings.NetworkDelay * (link.Slowness * (0.5 + _random.NextDouble())))
        + DistanceNow(link) + link.Congestion;

    /// <summary>Returns the part of a link's delay that is due to its length.</summary>
    internal TimeSpan DistanceNow(Link link) =>
        link.Distance * (1 - ((_cluster.Settings.Geography?.Growth ?? 0) * (1 - Grown)));

    /// <summary>Sends an encoded message.</summary>
    internal void Send(SimMachine from, SimMachine to, MessageType type, ReadOnlyMemory<byte> bytes)
    {
        Link link = this[from, to];
        if (link.IsCut || (link.Loss > 0 && _random.NextDouble() < link.Loss))
        {
            return;
        }

        int copies = link.Duplication > 0 && _random.NextDouble() < link.Duplication ? 2 : 1;
        for (int i = 0; i < copies; i++)
        {
            int connection = link.Connection;
            _cluster.Schedule.Add(ArrivalDelay(link, bytes.Length), () => Arrive(from, to, link, connection, type, bytes));
        }
    }

    /// <summary>Carries a snapshot in parts over a stream that may break; the outcome is reported to the sender.</summary>
    internal void SendSnapshot(SimPeers sender, SimMachine to, OutgoingSnapshot snapshot) =>
        new SnapshotTransfer(_cluster, sender, to, snapshot, SnapshotPart).Begin();

    internal SimPeers? Running(SimMachine machine) => _running.GetValueOrDefault(machine.Index);

    /// <summary>Returns when a message has left the queue of a narrow link, and was sent again if need be.</summary>
    private long DepartureOf(Link link, int bytes)
    {
        long departure = _cluster.Schedule.Now;
        if (_cluster.Settings.Geography is not { } geography)
        {
            return departure;
        }

        if (geography.BytesPerSecond > 0)
        {
            TimeSpan sending = TimeSpan.FromSeconds((double)(bytes + PacketHeaders) / geography.BytesPerSecond);
            departure = link.BusyUntil = Math.Max(departure, link.BusyUntil) + sending.Ticks;
        }

        // TCP loses no message. It sends the packet again after a timeout, and the later messages wait behind it.
        bool isLost = _random.NextDouble() < geography.PacketLoss;
        return departure + (isLost ? ((2 * DistanceNow(link)) + ShortestRetransmission).Ticks : 0);
    }

    private TimeSpan ArrivalDelay(Link link, int bytes)
    {
        long now = _cluster.Schedule.Now;
        long arrival = Math.Max(DepartureOf(link, bytes) + Delay(link).Ticks, link.CloggedUntil);
        if (!link.Reorders)
        {
            arrival = Math.Max(arrival, link.LastArrival);
            link.LastArrival = arrival;
        }

        return TimeSpan.FromTicks(arrival - now);
    }

    private void Arrive(SimMachine from, SimMachine to, Link link, int connection, MessageType type, ReadOnlyMemory<byte> bytes)
    {
        if (link.IsCut || link.Connection != connection || Running(to) is not { } receiver)
        {
            return;
        }

        Delivered++;
        if (_cluster.Trace.IsOn && type is not (MessageType.MsgHeartbeat or MessageType.MsgHeartbeatResp))
        {
            _cluster.Trace.Line(to.Name, $"gets {type} of {from.Name}, {bytes.Length} bytes");
        }

        receiver.Receive(from, bytes);
    }
}
