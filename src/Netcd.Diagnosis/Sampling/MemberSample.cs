using System.Globalization;
using Netcd.Diagnosis.Sources;
using Netcd.Protocol.Rpc;
using Netcd.Protocol.Sharing;

namespace Netcd.Diagnosis.Sampling;

/// <summary>One look at a member.</summary>
/// <param name="Member">Who it is.</param>
/// <param name="Answers">Whether it answered.</param>
internal sealed record MemberSample(Member Member, bool Answers)
{
    /// <summary>Whether another member reports a connection to it.</summary>
    public bool IsSeenByPeers { get; init; }

    /// <summary>Whether it did not respond and no other member could be asked about it.</summary>
    public bool IsUnknown { get; init; }

    /// <summary>Whether it is known to run. It may still be unreachable from this machine.</summary>
    public bool IsUp => Answers || IsSeenByPeers;

    /// <summary>Whether it has responded at an address that this machine can reach.</summary>
    public bool IsReachable => Answers && Problem.Length == 0;

    /// <summary>Whether the cluster itself has no connection to it.</summary>
    public bool IsDown => !IsUp && !IsUnknown;

    /// <summary>What it told of itself; null: it did not answer, or it tells only users.</summary>
    public StatusResponse? Status { get; init; }

    /// <summary>Why its address gave no response, or empty. It may still have responded through a member.</summary>
    public string Problem { get; init; } = "";

    /// <summary>Why its advertised client URL gave no response although another address did, or null.</summary>
    public string? AdvertisedProblem { get; init; }

    /// <summary>Why another member got no response at its peer URL, or null.</summary>
    public string? PeerProblem { get; init; }

    /// <summary>Whether it responds and reports that it has no leader.</summary>
    public bool IsLeaderless => Answers && (Status is null ? Figures?.HasLeader == false : Status.Leader == 0);

    /// <inheritdoc cref="MemberFigures.HasLostDirectory"/>
    public bool HasLostDirectory => Figures?.HasLostDirectory == true;

    /// <summary>Whether it refuses requests for keys because its keys differ from those of other members.</summary>
    public bool RefusesKeys => Integrity?.Agreement?.IsRefusing == true;

    /// <summary>Whether it votes without a database, while it waits for its leader's.</summary>
    public bool IsRepairing => Integrity is { IsRepairing: true };

    /// <summary>Time until it answered.</summary>
    public TimeSpan? RoundTrip { get; init; }

    /// <summary>When it answered last; null: not since the console looks.</summary>
    public DateTimeOffset? LastSeen { get; init; }

    /// <summary>What its metrics tell; null: they cannot be read.</summary>
    public MemberFigures? Figures { get; init; }

    /// <summary>Why its metrics could not be read although it responds, or null.</summary>
    public string? MetricsProblem { get; init; }

    /// <summary>How long its disk has been stalled, or null if it is not known to be.</summary>
    public TimeSpan? DiskStall { get; init; }

    /// <summary>What it says about damaged data, or null if that is not known.</summary>
    public IntegrityReport? Integrity { get; init; }

    /// <summary>Its recent events by this machine's clock, or null if it did not report them.</summary>
    public RecentEvents? Events { get; init; }

    /// <summary>Whether it completes a TLS handshake and then hangs up, as for a certificate that it rejects.</summary>
    public bool HangsUp => !Answers && Problem.Contains("not accept the client certificate", StringComparison.Ordinal);

    /// <summary>The figures of the look before; null: there was none.</summary>
    public MemberFigures? FiguresBefore { get; init; }

    /// <summary>Its name, or what else it can be called by.</summary>
    public string Name => Member.Name.Length > 0 ? Member.Name : Member.PeerURLs.FirstOrDefault() ?? Id;

    /// <summary>Its id as etcdctl prints it.</summary>
    public string Id => Member.ID.ToString("x", CultureInfo.InvariantCulture);

    /// <summary>Time that a sync of its log takes, in milliseconds.</summary>
    public double? SyncMs => Figures?.SyncMs(FiguresBefore);

    /// <summary>Size at which writes end, in bytes.</summary>
    public long? Quota => Status is { DbSizeQuota: > 0 and var quota } ? quota : Figures?.Quota;
}
