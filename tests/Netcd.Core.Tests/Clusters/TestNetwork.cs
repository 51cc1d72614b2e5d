using Netcd.Core.Replication.Peers;
using Netcd.Simulation.World;

namespace Netcd.Core.Tests.Clusters;

/// <summary>Connects the members of a <see cref="TestCluster"/> by their URLs, in simulated time. Cut members hear and say nothing.</summary>
internal sealed class TestNetwork(SimSchedule schedule)
{
    private readonly Dictionary<string, TestTransport> _byUrl = [];
    private readonly HashSet<(string, string)> _cuts = [];

    public SimSchedule Schedule => schedule;

    /// <summary>Returns the additional one-way delay from one URL to another.</summary>
    public Func<string, string, TimeSpan> Delay { get; set; } = static (_, _) => TimeSpan.Zero;

    /// <summary>Changes each message before it is sent.</summary>
    public Func<Raft.Message, Raft.Message> Rewrite { get; set; } = static message => message;

    /// <summary>Whether snapshots carry the digest of their pages, as those of netcd do.</summary>
    public bool SendsDigests { get; set; }

    /// <summary>Snapshots that arrived.</summary>
    public int Snapshots { get; set; }

    public TimeSpan CallTime { get; set; } = TimeSpan.FromMilliseconds(1);

    /// <summary>The calls between members that have not arrived yet. Each would need a connection of its own.</summary>
    public int CallsOnTheWay { get; set; }

    /// <summary>What a member that stands for another release says of its version, by its URL.</summary>
    public Dictionary<string, PeerVersions> OtherReleases { get; } = [];

    /// <summary>The URLs of the members that stand for etcd or an earlier release in comparisons of keys.</summary>
    public HashSet<string> WithoutFingerprints { get; } = [];

    /// <summary>The URLs of members that say, as etcd does, that they cannot apply a raise of the revision.</summary>
    public HashSet<string> WithoutRaises { get; } = [];

    /// <summary>The URLs of members that, like etcd, do not say whether they have keys or users.</summary>
    public HashSet<string> WithoutDataReport { get; } = [];

    public void Attach(string url, TestTransport transport) => _byUrl[url] = transport;

    public void Detach(string url) => _byUrl.Remove(url);

    /// <summary>Cuts every connection of a member.</summary>
    public void Isolate(string url, IEnumerable<string> others)
    {
        foreach (string other in others)
        {
            _cuts.Add((url, other));
            _cuts.Add((other, url));
        }
    }

    public void HealAll() => _cuts.Clear();

    /// <summary>The member that listens on a URL, if it runs and a message from another one gets there.</summary>
    public TestTransport? Find(string from, string url) => _cuts.Contains((from, url)) ? null : _byUrl.GetValueOrDefault(url);
}
