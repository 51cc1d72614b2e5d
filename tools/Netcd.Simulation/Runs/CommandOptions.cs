using System.CommandLine;
using System.CommandLine.Help;
using System.Globalization;
using System.Text.RegularExpressions;
using Netcd.Simulation.Endpoints;
using Netcd.Simulation.Processes;

namespace Netcd.Simulation.Runs;

/// <summary>What the command line asks for.</summary>
internal sealed class CommandOptions(ParseResult given)
{
    private static readonly Command Syntax = new(
        "Netcd.Simulation", "Exits with 0 if every guarantee held, 1 if not, and 2 if the check could not run.")
    {
        Value("--target", "simulation, or processes for real members", v => v is "simulation" or "processes"),
        Value("--server", "netcd, or a version of etcd such as 3.5", v => v == "netcd" || Version.TryParse(v, out _)),
        Value("--profile", "families of runs, separated by commas; default: all"),
        Value("--seeds", "FIRST..LAST for each profile; default: 1..100", v => SeedRange.TryParse(v, out _)),
        Value("--fresh", "that many seeds that nobody has tried", v => Whole(v) is > 0 and < 1_000_000_000),
        Value("--seed", "one seed", v => Whole(v) >= 0),
        Value("--minutes", "stop after that time, whatever is left", v => Number(v) is > 0 and < 100_000),
        Value("--jobs", "runs at the same time; default: one per processor", v => Whole(v) is > 0 and <= 256),
        Value("--faults", "only these faults of the plan, as I,J,...", v => !FaultsIn(v).Contains(-1)),
        Value("--length", "simulated seconds of clients and faults", v => Number(v) is > 0 and < 100_000),
        Switch("--no-rare-branches", "the product takes no rare branch on purpose"),
        Value("--trace", "file for the event log of a single seed; - for the screen"),
        Switch("--twice", "run each seed twice and compare"),
        Switch("--until-failure", "stop at the first seed that fails"),
        Value("--until-match", "with real members, stop at the first failure whose report matches this regex"),
        Switch("--no-shrink", "do not look for a smaller failing run"),
        Switch("--list", "list the profiles"),
        Value("--endpoints", "client URLs of an empty, running cluster to check; default: profile wide, 5 minutes"),
        Value("--cacert", "CA that signed the certificates of the running members"),
        Value("--cert", "client certificate"),
        Value("--key", "key of the client certificate"),
        Value("--user", "NAME:PASSWORD of a user with the root role"),
        Value("--fault-command", "shell command that causes a fault at $ENDPOINT (number $MEMBER) and ends it"),
        new HelpOption(),
    };

    public IReadOnlyList<Profile> Profiles => Text("--profile") switch
    {
        null when Endpoints.IsUsed => [WideProfiles.Wide],
        null or "all" => Catalog,
        var names => [.. names.Split(',').Select(name => Catalog.FirstOrDefault(p => p.Name == name)
            ?? throw new ArgumentException($"--profile {name}: there is no such profile; see --list"))],
    };

    public SeedRange Seeds { get; } =
        SeedRange.TryParse(given.GetValue<string>("--seed") ?? given.GetValue<string>("--seeds") ?? "", out var seeds)
            ? seeds
            : given.GetValue<string>("--fresh") is { } count ? Fresh(Whole(count))
            : given.GetValue<string>("--endpoints") is null ? new(1, 100) : Fresh(1_000_000);

    public TimeSpan? TimeLimit => Text("--minutes") is { } minutes ? TimeSpan.FromMinutes(Number(minutes))
        : Endpoints.IsUsed ? TimeSpan.FromMinutes(5) : null;

    public int Jobs => Text("--jobs") is { } jobs ? Whole(jobs) : Environment.ProcessorCount;

    public IReadOnlySet<int>? Faults => Text("--faults") is { } faults ? FaultsIn(faults) : null;

    public TimeSpan? Length => Text("--length") is { } seconds ? TimeSpan.FromSeconds(Number(seconds)) : null;

    public bool TakesRareBranches => !given.GetValue<bool>("--no-rare-branches");

    public string? TraceFile => Text("--trace");

    public bool RunsTwice => given.GetValue<bool>("--twice");

    public bool Shrinks => !given.GetValue<bool>("--no-shrink");

    // A failed run leaves its keys in a running cluster, so no other run can follow it.
    public bool StopsAtFailure => given.GetValue<bool>("--until-failure") || Endpoints.IsUsed;

    /// <summary>Whether members are real processes.</summary>
    public bool RunsProcesses => Text("--target") == "processes" || Endpoints.IsUsed;

    /// <summary>The program that they run: netcd, or a version of etcd.</summary>
    public string Server => Text("--server") ?? "netcd";

    /// <summary>The profiles to choose from.</summary>
    public IReadOnlyList<Profile> Catalog => RunsProcesses ? ProcessProfiles.All : Runs.Profiles.All;

    public bool ListsProfiles => given.GetValue<bool>("--list");

    /// <summary>Matches the report of the failure at which to stop.</summary>
    public Regex? Wanted => Text("--until-match") is { } pattern ? new(pattern, RegexOptions.Singleline) : null;

    internal EndpointOptions Endpoints { get; } = new(given.GetValue<string>);

    /// <summary>Reads arguments.</summary>
    /// <param name="args">As the shell gave them.</param>
    /// <param name="error">What is wrong with them, when the result is null.</param>
    public static CommandOptions? Parse(IReadOnlyList<string> args, out string error)
    {
        ParseResult given = Syntax.Parse(args, new() { ResponseFileTokenReplacer = null });
        error = string.Join('\n', given.Errors.Select(static e => e.Message));
        if (given.Action is not null)
        {
            return null;
        }

        var options = new CommandOptions(given);
        try
        {
            error = options.Conflict();
        }
        catch (ArgumentException e)
        {
            error = e.Message;
        }

        return error.Length == 0 ? options : null;
    }

    public static void WriteUsage(TextWriter output) => Syntax.Parse("--help").Invoke(new() { Output = output });

    private string Conflict() => (Profiles, Wanted) switch
    {
        (_, not null) when !RunsProcesses => "--until-match needs --target processes",
        _ when !Endpoints.IsUsed => "",
        _ when Endpoints.Urls.Count == 0 => "the options for a running cluster need --endpoints",
        _ => Array.Find(["--target", "--server", "--faults"], name => Text(name) is not null) is { } other
            ? $"{other} does not apply to --endpoints"
            : "",
    };

    private string? Text(string name) => given.GetValue<string>(name);

    private static Option<bool> Switch(string name, string help) => new(name) { Description = help };

    private static Option<string> Value(string name, string help, Predicate<string>? isValid = null)
    {
        var option = new Option<string>(name) { Description = help };
        option.Validators.Add(result =>
        {
            if (result.Tokens is [{ Value: var value }] && !(isValid?.Invoke(value) ?? value.Length > 0))
            {
                result.AddError($"{name} {value}: wrong value");
            }
        });
        return option;
    }

    private static SeedRange Fresh(int count)
    {
        int first = Random.Shared.Next(1_000_000, 2_000_000_000 - count);
        return new SeedRange(first, first + count - 1);
    }

    private static HashSet<int> FaultsIn(string text) =>
        [.. text.Split(',', StringSplitOptions.RemoveEmptyEntries).Select(Whole)];

    private static int Whole(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out int number) ? number : -1;

    private static double Number(string text) =>
        double.TryParse(text, NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out double n) ? n : -1;
}
