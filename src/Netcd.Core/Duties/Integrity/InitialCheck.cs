using Netcd.Core.State.Membership;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Duties.Integrity;

/// <summary>Judges the hashes of etcd's initial corruption check by the rules that fingerprints follow.</summary>
/// <remarks>
/// etcd refuses to start beside any member with another hash. One divergent member would then keep each correct one
/// from restarting, and could not be repaired itself.
/// </remarks>
internal sealed class InitialCheck(
    MemberEnvironment environment, DivergentMembers divergent, AgreementOutcome outcome, FingerprintExchange exchange)
{
    private ulong Self => environment.Files.MemberId;

    private LogField LocalId => ("local-member-id", MemberIds.ToText(Self));

    private string Refusal => $"{MemberIds.ToText(Self)} found data inconsistency with peers";

    /// <summary>Hands an outvoted member to the repair. Call it before the member starts.</summary>
    /// <returns>etcd's words if the member must not start, or null.</returns>
    public async Task<string?> JudgeAsync(
        MembershipView view, long revision, Dictionary<ulong, uint> hashes, CancellationToken cancellation)
    {
        ulong[] voters = [.. view.Voters()];
        var vote = new KeyVote<uint>(hashes);
        (ulong[] differing, ulong[]? majority) = (vote.Against(Self), vote.Majority(voters));
        if (majority?.Contains(Self) == false)
        {
            return await OnOutvotedAsync(revision, differing);
        }

        (ulong[] rivals, bool canBeRight) = vote.Dispute(Self, voters, divergent.Contains);
        if (majority is null && rivals.Length > 0
            && (!canBeRight
                || (await Task.WhenAll(rivals.Select(id => ServesAsync(view.Find(id)!, cancellation)))).Contains(true)))
        {
            return Refusal;
        }

        if (differing.Length > 0)
        {
            environment.Log.Warn(
                "starting although other members have different hashes, because this one is not known to be wrong",
                [LocalId, ("other-member-ids", string.Join(',', differing.Select(MemberIds.ToText)))]);
        }
        else if (hashes.Count == 1 && view.Members.Length > 1)
        {
            environment.Log.Warn("the initial corruption check could not compare with any other member", [LocalId]);
        }
        else
        {
            environment.Log.Info("initial corruption checking passed; no corruption", [LocalId]);
        }

        return null;
    }

    private async Task<string?> OnOutvotedAsync(long revision, ulong[] majority)
    {
        if (environment.Options is not { RepairsDatabase: true, OnlyReportsDivergence: false })
        {
            return Refusal;
        }

        environment.Log.Warn($"{Refusal}, so it refuses keys until it is repaired");
        var cause = new Difference(Self, IsOutvoted: true, environment.Files.Backend.ConsistentIndex, 0, revision);
        await outcome.UpdateAsync(new AgreementVerdict(Self, [cause]), majority);
        return null;
    }

    /// <summary>Only a member that says so is known not to have agreed with a majority.</summary>
    private async Task<bool> ServesAsync(Member peer, CancellationToken cancellation) =>
        await exchange.AskAsync(peer, ulong.MaxValue, cancellation) is not { Point: not null, IsConfirmed: false };
}
