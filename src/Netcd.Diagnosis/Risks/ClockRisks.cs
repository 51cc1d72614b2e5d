using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Sampling;

namespace Netcd.Diagnosis.Risks;

/// <summary>Reports clocks that differ, and finds the wrong one by majority.</summary>
internal static class ClockRisks
{
    private const string ShowClock = "timedatectl status";

    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan WrongDate = TimeSpan.FromDays(1);

    public static IEnumerable<RiskAnswer> Of(ClusterSample sample)
    {
        MemberSample[] known =
            [.. sample.Members.Where(static member => member.Figures?.ClockDifference is not null).OrderBy(Ahead)];
        if (known.Length == 0)
        {
            return [];
        }

        // The median is taken as the true time. If there are two, this machine's clock decides.
        TimeSpan median = known[((known.Length - 1) / 2)..((known.Length / 2) + 1)].Select(Ahead)
            .MinBy(static ahead => ahead.Duration());
        TimeSpan Error(MemberSample member) => (Ahead(member) - median).Duration();
        MemberSample worst = known.MaxBy(Error)!;
        TimeSpan apart = Ahead(known[^1]) - Ahead(known[0]);
        return Error(worst) > WrongDate
                ? known.Where(member => Error(member) > WrongDate).Select(member => OfDate(sample, member, median))
            : median.Duration() > WrongDate
                ? [Warning($"The dates of the cluster and this machine are {Amounts.Of(median.Duration())} apart")]
            : apart > Tolerance
                ? [Warning($"The clocks of {known[0].Name} and {known[^1].Name} are {Amounts.Of(apart)} apart")]
            : [];

        RiskAnswer Warning(string title) => new(
            Severity.Warning,
            title,
            "Certificates and tokens may be rejected, and logs are hard to compare. Synchronize all machines with the "
            + "same time servers.",
            AdviceText.OnHostOf(worst, ShowClock));
    }

    /// <summary>Returns whether a date is so wrong that the ages which members report mean nothing.</summary>
    public static bool HasWrongDate(ClusterSample sample) =>
        sample.Members.Any(static member => member.Figures?.ClockDifference?.Duration() > WrongDate);

    /// <summary>Returns whether a member rejects the certificates of its peers and of this client.</summary>
    public static bool RejectsCertificates(MemberSample member) =>
        member is { HangsUp: true, IsDown: true, DiskStall: null, Integrity: null };

    /// <summary>Reports members whose clock cannot be read, because they reject every certificate.</summary>
    public static IEnumerable<RiskAnswer> OfRejecting(ClusterSample sample) =>
        sample.Members.Where(RejectsCertificates).Select(static member => new RiskAnswer(
            Severity.Critical,
            $"{member.Name} is running, but rejects certificates that other members accept",
            "Its date is probably wrong, or it trusts another CA. Check its clock first. Its log has the reason in "
            + "each line about a rejected connection.",
            AdviceText.OnHostOf(member, ShowClock),
            member.Name));

    private static TimeSpan Ahead(MemberSample member) => member.Figures!.ClockDifference!.Value;

    private static RiskAnswer OfDate(ClusterSample sample, MemberSample member, TimeSpan median) => new(
        Severity.Critical,
        $"The date of {member.Name} is wrong",
        $"Its clock says {sample.At + Ahead(member):yyyy-MM-dd} instead of {sample.At + median:yyyy-MM-dd}. It may "
        + "reject valid certificates and tokens, and its logs and backups get wrong times. Correct its clock.",
        AdviceText.OnHostOf(member, ShowClock),
        member.Name);
}
