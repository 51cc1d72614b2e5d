using Netcd.Core.Membership;

namespace Netcd.Simulation.Cluster;

/// <summary>Which releases of etcd the founders of a cluster stand for.</summary>
internal sealed class ReleaseMix
{
    /// <summary>What a new cluster is when nobody says otherwise.</summary>
    public static readonly ReleaseMix Own = new([null]);

    private readonly EtcdRelease?[] _founders;

    private ReleaseMix(EtcdRelease?[] founders) => _founders = founders;

    /// <summary>Whether clients may use the v2 API, which keeps the cluster at 3.5.</summary>
    public bool ServesV2 { get; private init; }

    /// <summary>How many of the founders, the last ones, are of 3.4.</summary>
    public int Oldest { get; private init; }

    /// <summary>What a founder stands for; null leaves it to the member.</summary>
    public EtcdRelease? this[int member] => _founders[member % _founders.Length];

    /// <summary>Draws the releases of a run.</summary>
    /// <param name="random">The seed's choice.</param>
    /// <param name="members">How many founders.</param>
    /// <param name="servesV2">Whether some clients use the v2 API.</param>
    /// <param name="changes">Whether releases change during the run; only then some members may be of 3.4.</param>
    public static ReleaseMix Draw(Random random, int members, bool servesV2, bool changes)
    {
        int choice = random.Next(6);
        return servesV2 ? new([null]) { ServesV2 = true }
            : changes && choice == 0 ? new([EtcdRelease.V35]) { Oldest = random.Next(1, members) }
            : choice < 2 ? Own
            : choice < 4 ? new([Pick(random)])
            : new([.. Enumerable.Range(0, members).Select(_ => Pick(random))]);
    }

    /// <inheritdoc/>
    public override string ToString() =>
        $"{string.Join('+', _founders.Select(static r => r?.Line.MajorMinor ?? "own"))}{(ServesV2 ? " with v2" : "")}{(Oldest > 0 ? $", the last {Oldest} 3.4" : "")}";

    private static EtcdRelease Pick(Random random) => EtcdRelease.All[random.Next(EtcdRelease.All.Count)];
}
