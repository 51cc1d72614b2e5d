namespace Netcd.Interop.Tests.Failover;

/// <summary>One cell of the failover table: what an outage did to one kind of operation of one client.</summary>
/// <param name="Failures">The operations that failed.</param>
/// <param name="Recovered">Whether the last operation succeeded, and did so after the outage.</param>
/// <param name="Began">When the outage began.</param>
internal sealed record Damage(OperationLog.Operation[] Failures, bool Recovered, DateTimeOffset Began)
{
    // The clients' timeouts and the random delays of elections and reconnections move the end of an outage this much.
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(6);

    public bool IsNone => Failures.Length == 0 && Recovered;

    /// <summary>The time from the start of the outage to the end of the last failure.</summary>
    public TimeSpan Duration => Failures.Length == 0 ? TimeSpan.Zero : Failures.Max(static o => o.Ended) - Began;

    /// <summary>When the client first got etcd's "no leader", counted from the start of the outage.</summary>
    public TimeSpan? HeardNoLeader =>
        Failures.FirstOrDefault(static o => o.Detail.Contains("etcdserver: no leader"))?.Ended - Began;

    /// <summary>
    /// A success before <paramref name="ended"/> is no recovery, because it may have come from a member that was slow
    /// to stop, while the next call has been waiting ever since.
    /// </summary>
    public static Damage Of(IEnumerable<OperationLog.Operation> operations, DateTimeOffset began, DateTimeOffset ended)
    {
        OperationLog.Operation[] all = [.. operations.Where(o => o.Ended >= began)];
        bool recovered = all is [.., { Succeeded: true } last] && last.Ended >= ended;
        return new([.. all.Where(static o => !o.Succeeded)], recovered, began);
    }

    public bool IsWorseThan(Damage control) => control.IsNone ? !IsNone
        : control.Recovered && (!Recovered || Duration > control.Duration + Tolerance);

    public override string ToString() => IsNone ? "no failure"
        : $"{Failures.Length} failures until {Duration.TotalSeconds:F1} s{(Recovered ? "" : ", no recovery")} "
            + $"[{Failures.LastOrDefault()?.Detail}]";
}
