using System.CommandLine;

namespace Netcd.Stress;

/// <summary>The command line.</summary>
internal sealed record Options(
    string Command, IReadOnlyList<string> Words, TimeSpan? Time, string? Changed, bool Resumes, int? Seed)
{
    /// <summary>Returns null after printing the help, if it was asked for or the arguments are not valid.</summary>
    public static Options? Parse(string[] arguments)
    {
        Argument<string[]> words = new("words") { Description = "Parts of the files' paths, or names of scenarios." };
        Option<string> changed = new("--changed") { Description = "Only the files that differ in this commit range." };
        Option<bool> resume = new("--resume") { Description = "Skips the files that earlier sweeps have finished." };
        Option<int?> seed = new("--seed") { Description = "Repeats one seed instead of trying fresh ones." };
        Option<double?> minutes = new("--minutes")
        {
            Description = "The duration. The default is 2.5 for lockset, 1 for scenarios, and three seconds for each "
                + "file of a sweep. Every activity of the workload runs once in any case.",
            Recursive = true,
        };
        ParseResult given = new RootCommand("Looks for thread races in a rewritten copy of the server and the client.")
        {
            new Command("lockset", "Reports collections that threads share without a common lock."),
            new Command("sweep", "Pauses in one source file at a time.") { words, changed, resume },
            new Command("scenarios", "Runs single components with seeded pauses.") { words, seed },
            minutes,
        }.Parse(arguments);
        if (given.Action is not null)
        {
            given.Invoke();
            return null;
        }

        return new(
            given.CommandResult.Command.Name, given.GetValue(words) ?? [],
            given.GetValue(minutes) * TimeSpan.FromMinutes(1), given.GetValue(changed), given.GetValue(resume),
            given.GetValue(seed));
    }
}
