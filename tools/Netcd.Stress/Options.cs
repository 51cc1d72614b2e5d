using System.Globalization;

namespace Netcd.Stress;

/// <summary>The command line.</summary>
internal sealed record Options(string Command)
{
    public const string Usage = """
        Looks for thread races in a rewritten copy of the server and the client.

        usage: tools/Netcd.Stress/run.sh COMMAND [OPTION ...]

          lockset                 Reports collections that threads share without a common lock.
          sweep [WORD ...]        Pauses in one source file at a time. Words select files by a part of their path.
            --changed RANGE       Sweeps only the files that differ in this range of commits.
            --resume              Skips the files that earlier sweeps have finished since the last one without it.
          scenarios [NAME ...]    Runs single components with seeded pauses.
            --seed N              Repeats one seed instead of trying fresh ones.

          --minutes N             Sets the duration. The default is 2.5 for lockset, 1 for scenarios, and three seconds
                                  for each file of a sweep. Every activity of the workload runs once in any case.

        Examples:
          tools/Netcd.Stress/run.sh lockset
          tools/Netcd.Stress/run.sh sweep --changed HEAD~5..HEAD --minutes 10
          tools/Netcd.Stress/run.sh sweep Backend/BackendJobs.cs --minutes 2
        """;

    public IReadOnlyList<string> Words { get; private init; } = [];

    public TimeSpan? Time { get; private init; }

    public string? Changed { get; private init; }

    public bool Resumes { get; private init; }

    public int? Seed { get; private init; }

    /// <summary>Returns null if the arguments are not valid.</summary>
    public static Options? Parse(string[] arguments)
    {
        Options? options = arguments is ["lockset" or "sweep" or "scenarios", ..] ? new(arguments[0]) : null;
        for (int i = 1; options is not null && i < arguments.Length; i++)
        {
            string word = arguments[i];
            string? value = word is "--minutes" or "--changed" or "--seed" ? arguments.ElementAtOrDefault(++i) : null;
            options = (options.Command, word) switch
            {
                (_, "--minutes") when double.TryParse(value, CultureInfo.InvariantCulture, out double minutes)
                    && minutes is >= 0 and < 1e6 => options with { Time = TimeSpan.FromMinutes(minutes) },
                ("sweep", "--changed") when value is [not '-', ..] => options with { Changed = value },
                ("sweep", "--resume") => options with { Resumes = true },
                ("scenarios", "--seed") when int.TryParse(value, out int seed) => options with { Seed = seed },
                (not "lockset", [not '-', ..]) => options with { Words = [.. options.Words, word] },
                _ => null,
            };
        }

        return options;
    }
}
