using Netcd.Simulation.Endpoints;
using Netcd.Simulation.Processes;

namespace Netcd.Simulation.Runs;

/// <summary>The program: runs seeds, prints what failed and how to repeat it.</summary>
internal static class CommandLine
{
    private const int UsageError = 2;

    /// <summary>Does what the arguments ask for.</summary>
    /// <param name="args">The arguments.</param>
    /// <param name="output">Receives the report.</param>
    /// <param name="errors">Receives error messages. If it is null, they go to <paramref name="output"/>.</param>
    /// <returns>Exit code.</returns>
    public static int Run(IReadOnlyList<string> args, TextWriter output, TextWriter? errors = null)
    {
        errors ??= output;
        if (CommandOptions.Parse(args, out string error) is not { } options)
        {
            errors.WriteLine(error);
            CommandOptions.WriteUsage(errors);
            return UsageError;
        }

        if (options.ListsProfiles)
        {
            foreach (Profile profile in options.Catalog)
            {
                output.WriteLine($"{profile.Name,-16} {profile.Description}");
            }

            return 0;
        }

        if (options.RunsProcesses)
        {
            return RunRealMembers(options, output, errors);
        }

        if (options.TraceFile is not null)
        {
            return Trace(options, output);
        }

        output.WriteLine($"{ReplayLine.Commit}: seeds {options.Seeds.First}..{options.Seeds.Last} of {string.Join(", ", options.Profiles.Select(static p => p.Name))}");
        return new SeedRunner(options, output).Run() ? 0 : 1;
    }

    private static int RunRealMembers(CommandOptions options, TextWriter output, TextWriter errors)
    {
        var runs = new ProcessRuns(options, output);
        EndpointOptions endpoints = options.Endpoints;
        try
        {
            bool hasHeld = endpoints.IsUsed
                ? runs.Run(string.Join(',', endpoints.Urls), run => new EndpointRun(endpoints, run).Run())
                : runs.Run();
            return hasHeld ? 0 : 1;
        }
        catch (SetupException e)
        {
            errors.WriteLine(e.Message);
            return UsageError;
        }
    }

    private static int Trace(CommandOptions options, TextWriter output)
    {
        using TextWriter? file = options.TraceFile == "-" ? null : new StreamWriter(options.TraceFile!);
        var run = new RunOptions(options.Profiles[0], options.Seeds.First) { Faults = options.Faults, Length = options.Length, TakesRareBranches = options.TakesRareBranches, Trace = file ?? output };
        RunResult result = new SimulationRun(run).Run();
        FailureText.Write(result, output);
        output.WriteLine($"{(result.Held ? "held" : "FAILED")}: {ReplayLine.Of(run)}, digest {result.Digest:x16}");
        return result.Held ? 0 : 1;
    }
}
