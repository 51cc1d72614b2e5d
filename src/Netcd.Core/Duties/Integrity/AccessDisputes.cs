using Netcd.Core.State.Auth;
using Netcd.Core.State.Membership;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Duties.Integrity;

/// <summary>Reports the members that have the same keys as this one, but other users or roles. One writer.</summary>
internal sealed class AccessDisputes(FingerprintExchange exchange, TimeProvider clock, ILog log)
{
    private const int MaxNames = 10;
    private static readonly TimeSpan ReminderInterval = TimeSpan.FromMinutes(1);

    private volatile ulong[] _rivals = [];
    private long _loggedAt;

    /// <summary>The members that differed when they were last compared. Thread-safe.</summary>
    public IReadOnlyList<ulong> Rivals => _rivals;

    /// <summary>Takes the result of a round.</summary>
    /// <param name="differing">The members that differ.</param>
    /// <param name="isSilent">Returns whether a member still belongs to the cluster, but was not compared.</param>
    /// <param name="cancellation">Ends the wait for the members.</param>
    public async Task UpdateAsync(Member[] differing, Func<ulong, bool> isSilent, CancellationToken cancellation)
    {
        Member[] due = clock.GetElapsedTime(_loggedAt) >= ReminderInterval
            ? differing
            : [.. differing.Where(member => !_rivals.Contains(member.Id))];
        _rivals = [.. differing.Select(static member => member.Id).Union(_rivals.Where(isSilent))];
        foreach (Member member in due)
        {
            _loggedAt = clock.GetTimestamp();
            AccessHolder[] holders = await exchange.DifferingAccessAsync(member, cancellation);
            IEnumerable<string> names = holders.Select(static each => each.ToString()).Order(StringComparer.Ordinal);
            string differences = holders is [] ? "see the other member's log" : string.Join(", ", names.Take(MaxNames));
            log.Error(
                "another member has different users or roles; run `etcdctl doctor` for the next steps",
                [("other-member-id", MemberIds.ToText(member.Id)), ("differing", differences)]);
        }
    }
}
