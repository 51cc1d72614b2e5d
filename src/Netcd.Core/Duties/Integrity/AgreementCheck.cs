using System.Collections.Concurrent;
using Netcd.Core.Replication.Peers;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Membership;

namespace Netcd.Core.Duties.Integrity;

/// <summary>
/// Compares the revision and fingerprint of this member with those of the others, at the same applied index.
/// </summary>
/// <remarks>
/// A round asks each peer once, and compares at the lower of the two applied indexes. Only after a difference, it asks
/// all peers again for one common index, because two members that differ from this one need not agree with each other.
/// </remarks>
internal sealed class AgreementCheck(
    ClusterMembership membership, FingerprintExchange exchange, AgreementOutcome outcome, TimeProvider clock)
{
    // The connection that probes a peer stays open for slightly longer.
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan IntervalWhileRefusing = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan LongestStartDelay = TimeSpan.FromSeconds(2);

    private readonly ConcurrentDictionary<ulong, bool> _hasFingerprints = new();
    private readonly ConcurrentDictionary<ulong, bool> _hasAccessDigest = new();
    private readonly TaskCompletionSource _cleared = NewSignal();
    private volatile TaskCompletionSource _wake = NewSignal();
    private volatile bool _isStartWaiting;

    /// <summary>Tells which members are connected. No other member is asked, so none can cause a wait.</summary>
    public required PeerConnections Connections { get; init; }

    /// <summary>Tells which members run etcd.</summary>
    public required PeerReleases Releases { get; init; }

    /// <summary>Receives the differences in users and roles.</summary>
    public required AccessDisputes Access { get; init; }

    /// <summary>Whether every other member compares fingerprints, or null while that is unknown. Thread-safe.</summary>
    public bool? CoversAll =>
        Others.Any(member => RunsOtherProgram(member) || !_hasFingerprints.GetValueOrDefault(member.Id, true)) ? false
        : Others.All(member => _hasFingerprints.ContainsKey(member.Id)) ? true
        : null;

    private IEnumerable<Member> Others => membership.View.Members.Where(member => member.Id != membership.LocalId);

    private IEnumerable<Member> Askable =>
        Others.Where(member => Connections.IsConnected(member.Id) && !RunsOtherProgram(member));

    /// <summary>Asks for a comparison now. Thread-safe.</summary>
    public void Wake() => _wake.TrySetResult();

    /// <summary>Completes when a voter has matched, or when the connected members have been compared.</summary>
    public async Task WaitForFirstAsync()
    {
        if (!_cleared.Task.IsCompleted && Askable.Any(static member => !member.IsLearner))
        {
            _isStartWaiting = true;
            Wake();
            await _cleared.Task.WaitAtMostAsync(LongestStartDelay, clock);
        }
    }

    /// <summary>Compares at an interval and on request, until it is canceled.</summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        while (true)
        {
            _wake = NewSignal();
            (long began, bool isAwaited) = (clock.GetTimestamp(), _isStartWaiting);
            await CompareAsync(cancellation);
            if (isAwaited)
            {
                _cleared.TrySetResult();
            }

            TimeSpan left = (outcome.Verdict.Refuses ? IntervalWhileRefusing : Interval) - clock.GetElapsedTime(began);
            await _wake.Task.WaitAtMostAsync(left > TimeSpan.Zero ? left : TimeSpan.Zero, clock)
                .WaitOrCancelAsync(cancellation);
            cancellation.ThrowIfCancellationRequested();
        }
    }

    private static TaskCompletionSource NewSignal() => new(TaskCreationOptions.RunContinuationsAsynchronously);

    private static Comparison[] WithoutAccess(IEnumerable<Comparison> compared) =>
        [.. compared.Select(static each => each.WithoutAccess())];

    private bool RunsOtherProgram(Member member) => Releases.ProgramOf(member.Id) == PeerProgram.Etcd;

    private async Task CompareAsync(CancellationToken cancellation)
    {
        if (exchange.OwnUpTo(ulong.MaxValue) is not { } own)
        {
            return;
        }

        MembershipView view = membership.View;
        ulong[] voters = [.. view.Voters()];
        Comparison[] compared = await AskAsync(Askable, own.Index, cancellation);
        ulong[] responded = [.. compared.Select(static each => each.Peer.Id)];

        // A member without the digest could not decide a dispute about it, so then only the keys count.
        bool omitsAccess = Others.Any(
            member => RunsOtherProgram(member) || !_hasAccessDigest.GetValueOrDefault(member.Id, true));
        compared = omitsAccess ? WithoutAccess(compared) : compared;
        Comparison[] ballot = await AtFirstDifferenceAsync(compared, cancellation);
        ballot = omitsAccess ? WithoutAccess(ballot) : ballot;
        await Access.UpdateAsync(
            [.. compared.Where(static each => each.DiffersOnlyInAccess).Select(static each => each.Peer)],
            id => view.Find(id) is not null && !responded.Contains(id),
            cancellation);

        // Without a majority, a difference in access alone stops nobody. It must not acquit an outvoted member either.
        AgreementVerdict verdict = outcome.Verdict.Among([.. view.Members.Select(static member => member.Id)]);
        if (ballot is [_, ..] && new KeyVote<FingerprintPoint>(StatesOf(ballot)).Majority(voters) is null
            && !verdict.IsNamed(membership.LocalId))
        {
            compared = WithoutAccess(compared.Where(each => each.Matches || !verdict.IsNamed(each.Peer.Id)));
            ballot = WithoutAccess(ballot.Where(each => !verdict.IsNamed(each.Peer.Id)));
        }

        Dictionary<ulong, FingerprintPoint> matches =
            compared.Where(static each => each.Matches).ToDictionary(static each => each.Peer.Id, static c => c.Own);
        matches[membership.LocalId] = own;
        verdict = verdict.AfterMatches(matches, voters);
        if (!ballot.All(static each => each.Matches))
        {
            ulong[] confirmed = [.. compared.Where(static each => each.IsConfirmed).Select(static c => c.Peer.Id)];
            verdict = verdict.AfterVote(StatesOf(ballot), voters, confirmed);
        }

        foreach (ulong id in _hasFingerprints.Keys.Where(id => view.Find(id) is null))
        {
            _hasFingerprints.TryRemove(id, out _);
            _hasAccessDigest.TryRemove(id, out _);
        }

        await outcome.UpdateAsync(verdict, responded, CoversAll == true);
    }

    /// <summary>Returns the comparisons at the lowest index at which a member differs, or none if all match.</summary>
    private async Task<Comparison[]> AtFirstDifferenceAsync(Comparison[] compared, CancellationToken cancellation)
    {
        if (compared.Where(static each => !each.Matches).Min(static each => (ulong?)each.Own.Index) is not { } index)
        {
            return [];
        }

        Comparison[] again = await AskAsync(
            compared.Where(each => each.Own.Index > index).Select(static each => each.Peer), index, cancellation);
        return [.. compared.Concat(again).Where(each => each.Own.Index == index)];
    }

    private Dictionary<ulong, FingerprintPoint> StatesOf(Comparison[] ballot) =>
        new(ballot.ToDictionary(static each => each.Peer.Id, static each => each.Theirs))
        {
            [membership.LocalId] = ballot[0].Own,
        };

    private async Task<Comparison[]> AskAsync(IEnumerable<Member> peers, ulong index, CancellationToken cancellation) =>
        [.. (await Task.WhenAll(peers.Select(peer => AskAsync(peer, index, cancellation)))).OfType<Comparison>()];

    private async Task<Comparison?> AskAsync(Member peer, ulong index, CancellationToken cancellation)
    {
        // The own history can move past this state while the answer is on its way.
        FingerprintPoint? asked = exchange.OwnUpTo(index);
        if (await exchange.AskAsync(peer, index, cancellation) is not { } answer)
        {
            return null;
        }

        _hasFingerprints[peer.Id] = answer.IsSupported;
        if (answer is { IsSupported: false } or { Point: not null })
        {
            _hasAccessDigest[peer.Id] = answer.Point is { Access: not 0 };
        }

        if (answer.Point is not { } theirs
            || (theirs.Index == index ? asked : exchange.OwnUpTo(theirs.Index)) is not { } own
            || own.Index != theirs.Index || theirs.Index > index)
        {
            return null;
        }

        if ((theirs.Access == 0 ? own with { Access = 0 } : own) == theirs && !peer.IsLearner)
        {
            _cleared.TrySetResult();
        }

        return new Comparison(peer, own, theirs, answer.IsConfirmed);
    }

    private sealed record Comparison(Member Peer, FingerprintPoint Own, FingerprintPoint Theirs, bool IsConfirmed)
    {
        public bool Matches => Own == Theirs;

        public bool DiffersOnlyInAccess => !Matches && WithoutAccess().Matches;

        public Comparison WithoutAccess() =>
            this with { Own = Own with { Access = 0 }, Theirs = Theirs with { Access = 0 } };
    }
}
