using Netcd.Core.Runtime.Lifecycle;
using Netcd.Primitives;
using Netcd.TestSupport;

namespace Netcd.Core.Tests.Lifecycle;

public sealed class MemberStateTests
{
    [Fact]
    public void The_readme_has_the_row_of_every_status()
    {
        static string Word(bool value) => value ? "yes" : "no";
        static string Keys(KeyService keys) => keys switch
        {
            KeyService.OnceReady => "once ready",
            KeyService.SerializableReads => "serializable reads",
            _ => Word(keys == KeyService.All),
        };

        string readme = Path.Join(ReferencePage.Root, "src/Netcd.Core/Host/README.md");
        IEnumerable<string> documented = File.ReadLines(readme)
            .Where(static line => line.StartsWith("| `", StringComparison.Ordinal))
            .Select(static line => string.Join(", ", line.Split('|', StringSplitOptions.TrimEntries)[1..7]));

        Assert.Equal(
            Enum.GetValues<MemberStatus>().Select(StatusRules.Of).Select(static row =>
                $"`{row.Status}`, {Word(row.Votes)}, {Word(row.Leads)}, {Keys(row.Keys)}, {Word(row.SendsSnapshots)}, "
                + Word(row.IsReady)),
            documented);
    }

    [Theory]
    [InlineData(true, "", "Starting")]
    [InlineData(true, "Publish", "Serving")]
    [InlineData(true, "Publish Publish", "Serving")]
    [InlineData(true, "TakeOver", "TakingOver")]
    [InlineData(true, "TakeOver Publish", "Serving")]
    [InlineData(true, "Hold TakeOver", "Unconfirmed")]
    [InlineData(true, "Hold", "Unconfirmed")]
    [InlineData(true, "Hold Confirm", "Starting")]
    [InlineData(true, "Hold Confirm Publish", "Serving")]
    [InlineData(true, "Hold Condemn Confirm", "DataLost")]
    [InlineData(true, "Hold Remove Confirm", "Removed")]
    [InlineData(true, "Publish Condemn", "DataLost")]
    [InlineData(true, "Publish LoseDirectory Condemn", "DirectoryLost")]
    [InlineData(true, "Publish Condemn LoseDirectory", "DirectoryLost")]
    [InlineData(true, "Publish Remove Stop", "Stopping")]
    [InlineData(true, "Stop Publish LoseDirectory Remove", "Stopping")]
    [InlineData(false, "", "Repairing")]
    [InlineData(false, "Hold Confirm", "Repairing")]
    [InlineData(false, "Remove", "Removed")]
    public void Transitions_lead_to_a_status(bool hasDatabase, string transitions, string status) =>
        Assert.Equal(status, After(new MemberState(hasDatabase), transitions).Status.ToString());

    [Theory]
    [InlineData(true, "Confirm")]
    [InlineData(true, "LoseDirectory")]
    [InlineData(true, "Hold Hold")]
    [InlineData(true, "Hold Publish")]
    [InlineData(true, "Publish Hold")]
    [InlineData(false, "Publish")]
    public void A_transition_from_a_wrong_source_violates_an_invariant(bool hasDatabase, string transitions) =>
        Assert.Throws<InvariantViolationException>(() => After(new MemberState(hasDatabase), transitions));

    [Fact]
    public void Each_change_is_reported_once()
    {
        var state = new MemberState(hasDatabase: true);
        var seen = new List<MemberStatus>();
        state.Changed += rules => seen.Add(rules.Status);

        After(state, "Publish Publish Stop Stop");

        Assert.Equal([MemberStatus.Serving, MemberStatus.Stopping], seen);
    }

    private static MemberState After(MemberState state, string transitions)
    {
        foreach (string name in transitions.Split(' ', StringSplitOptions.RemoveEmptyEntries))
        {
            _ = name == "TakeOver"
                ? state.SetTakingOver(true)
                : typeof(MemberState).GetMethod(name)!.CreateDelegate<Func<bool>>(state)();
        }

        return state;
    }
}
