using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using Netcd.Client.Bench;

// Compares client libraries at a server that runs already, best of several processes each:
//   dotnet run -c Release --project bench/Netcd.Client.Bench -- http://127.0.0.1:2379 [NAME=PROGRAM]...
// PROGRAM is called as `PROGRAM MEASUREMENT URL` and prints lines like the ones below, for clients in other languages.
const int Rounds = 3;
var ours = new Dictionary<string, Func<string, IContestant>> { ["netcd"] = static url => new Ours(url), ["dotnet-etcd"] = static url => new DotnetEtcd(url) };

if (args is ["write", var endpoints])
{
    await SteadyWriter.RunAsync(endpoints.Split(','));
    return 0;
}

// Netcd.Bench measures this mode from outside, as a whole process.
if (args is ["repeat", var work, var count, var key, var endpoint, var library])
{
    await using IContestant client = ours[library](endpoint);
    string value = new('v', 256);
    for (int left = int.Parse(count, CultureInfo.InvariantCulture); left > 0; left--)
    {
        await (work == "get" ? client.GetAsync(key)
            : work == "put" ? client.PutAsync(key, value)
            : client.ListAsync(key));
    }

    return 0;
}

if (args is [var measurement, var server, var contestant] && Measurements.All.TryGetValue(measurement, out var measure))
{
    foreach ((string row, double figure) in await measure(() => ours[contestant](server)))
    {
        Console.WriteLine(string.Create(CultureInfo.InvariantCulture, $"{row}={figure}"));
    }

    return 0;
}

if (args.Length == 0 || args.Skip(1).Any(static a => !a.Contains('=')))
{
    Console.Error.WriteLine("usage: Netcd.Client.Bench URL [NAME=PROGRAM]...");
    return 2;
}

(string Name, string Program, string[] Last)[] all =
[
    .. ours.Keys.Select(static name => (name, Environment.ProcessPath!, new[] { name })),
    .. args.Skip(1).Select(static a => (a.Split('=')[0], a.Split('=')[1], Array.Empty<string>())),
];
var best = new Dictionary<string, Dictionary<string, double>>();
var failed = new HashSet<(string Who, string Name)>();
foreach (string name in Measurements.All.Keys)
{
    for (int round = 0; round < Rounds; round++)
    {
        foreach ((string who, string program, string[] last) in all.Where(a => !failed.Contains((a.Name, name))))
        {
            var rows = await RunAsync(program, [name, args[0], .. last]);
            if (rows is null)
            {
                failed.Add((who, name));
            }

            foreach ((string row, double figure) in rows ?? [])
            {
                Dictionary<string, double> figures = best.TryGetValue(row, out var known) ? known : best[row] = [];
                bool isMoreBetter = row.EndsWith("per second", StringComparison.Ordinal);
                figures[who] = !figures.TryGetValue(who, out double before) ? figure : isMoreBetter ? Math.Max(before, figure) : Math.Min(before, figure);
            }
        }
    }
}

Console.WriteLine($"| | {string.Join(" | ", all.Select(static a => a.Name))} |\n|---|{string.Concat(Enumerable.Repeat("---:|", all.Length))}");
foreach ((string row, Dictionary<string, double> figures) in best)
{
    Console.WriteLine($"| {row} | {string.Join(" | ", all.Select(a => figures.TryGetValue(a.Name, out double f) ? f.ToString(f < 100 ? "0.0" : "#,0", CultureInfo.InvariantCulture) : "–"))} |");
}

return failed.Count == 0 ? 0 : 1;

// Returns null if the program has failed. Any other line than ROW=NUMBER counts as the report of an error.
static async Task<List<(string Row, double Figure)>?> RunAsync(string program, string[] arguments)
{
    string problem;
    try
    {
        var start = new ProcessStartInfo(program, arguments) { RedirectStandardOutput = true };
        using Process process = Process.Start(start)!;
        string output = (await process.StandardOutput.ReadToEndAsync()).Trim();
        await process.WaitForExitAsync();
        (string Row, double Figure)?[] rows = [.. output.Split('\n').Select(ParseRow)];
        if (process.ExitCode == 0 && !rows.Contains(null))
        {
            return [.. rows.Select(static row => row!.Value)];
        }

        problem = $"it exited with status {process.ExitCode} and printed {(output.Length > 0 ? output : "no result")}";
    }
    catch (Win32Exception e)
    {
        problem = e.Message;
    }

    Console.Error.WriteLine($"`{program} {string.Join(' ', arguments)}` failed: {problem}");
    return null;
}

static (string Row, double Figure)? ParseRow(string line) =>
    line.LastIndexOf('=') is > 0 and int at
    && double.TryParse(line[(at + 1)..], CultureInfo.InvariantCulture, out double figure)
        ? (line[..at], figure)
        : null;
