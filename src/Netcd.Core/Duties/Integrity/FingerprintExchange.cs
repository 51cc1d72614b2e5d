using Netcd.Core.Replication.Apply;
using Netcd.Core.Replication.Peers;
using Netcd.Core.State.Auth;
using Netcd.Core.State.Membership;

namespace Netcd.Core.Duties.Integrity;

/// <summary>Asks other members for the state of their keys, and answers their questions. Thread-safe.</summary>
internal sealed class FingerprintExchange(
    ClusterMembership membership, FingerprintHistory history, IPeerCalls calls, TimeSpan timeout)
{
    /// <summary>
    /// Returns whether this member knows its cluster. It does not while it replays its log, waits for the confirmation
    /// of its first start, or takes over.
    /// </summary>
    public required Func<bool> IsSettled { get; init; }

    /// <summary>Returns the <see cref="IPeerHandler.BootstrapId"/>.</summary>
    public required Func<ulong> BootstrapId { get; init; }

    /// <summary>Returns <see cref="FingerprintAnswer.IsConfirmed"/> for this member.</summary>
    public required Func<bool> IsConfirmed { get; init; }

    /// <summary>Returns <see cref="AuthStore.DigestParts"/>.</summary>
    public required Func<IReadOnlyDictionary<AccessHolder, ulong>> AccessParts { get; init; }

    /// <summary>Returns this member's state at an index or its newest one, or null if it cannot be compared.</summary>
    public FingerprintPoint? OwnUpTo(ulong index) =>
        IsSettled() && membership.View.Find(membership.LocalId) is not null ? history.UpTo(index) : null;

    /// <summary>Answers only a member of the same cluster, because equal indexes mean nothing between two.</summary>
    public FingerprintAnswer Answer(FingerprintQuestion question)
    {
        ulong bootstrap = BootstrapId();
        bool isPeer = question.ClusterId == membership.ClusterId && question.To == membership.LocalId
            && membership.View.Find(question.From) is not null
            && (question.BootstrapId == bootstrap || question.BootstrapId == 0 || bootstrap == 0);
        return new(isPeer ? OwnUpTo(question.Index) : null)
        {
            IsConfirmed = IsConfirmed(),
            AccessParts = isPeer && question.WantsAccessParts ? [.. AccessParts().Values.Order()] : null,
        };
    }

    /// <summary>Asks a member for its state at an index, or for its newest one if it is behind.</summary>
    /// <returns>Null if it is silent.</returns>
    public Task<FingerprintAnswer?> AskAsync(Member member, ulong index, CancellationToken cancellation) =>
        AskAsync(member, QuestionFor(member, index), cancellation);

    /// <summary>Returns the own users and roles that a member lacks, or has in another form.</summary>
    public async Task<AccessHolder[]> DifferingAccessAsync(Member member, CancellationToken cancellation)
    {
        FingerprintQuestion question = QuestionFor(member, ulong.MaxValue) with { WantsAccessParts = true };
        if (await AskAsync(member, question, cancellation) is not { Point: not null } answer)
        {
            return [];
        }

        HashSet<ulong> theirs = [.. answer.AccessParts ?? []];
        return [.. AccessParts().Where(part => !theirs.Contains(part.Value)).Select(static part => part.Key)];
    }

    private FingerprintQuestion QuestionFor(Member member, ulong index) =>
        new(membership.ClusterId, BootstrapId(), membership.LocalId, member.Id, index);

    private async Task<FingerprintAnswer?> AskAsync(
        Member member, FingerprintQuestion question, CancellationToken cancellation)
    {
        PeerResult<FingerprintAnswer> result =
            await PeerSurvey.AskAsync(member, url => calls.GetFingerprintAsync(url, question, timeout, cancellation));
        return result.Succeeded ? result.Value : null;
    }
}
