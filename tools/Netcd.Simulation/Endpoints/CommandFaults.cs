using System.Diagnostics;
using System.Globalization;
using Netcd.Simulation.Processes;

namespace Netcd.Simulation.Endpoints;

/// <summary>Runs the user's fault command for one random member at a time. A null command causes no faults.</summary>
internal sealed class CommandFaults(RemoteTarget target, string? command, Random random) : IRemoteFaults
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    private bool _isOver;

    public async Task RunAsync()
    {
        while (command is not null && !_isOver)
        {
            int member = random.Next(target.Count);
            await target.StrikeAsync($"the command for {target.Members[member].Name}", () => StrikeAsync(member));
            await Task.Delay(TimeSpan.FromSeconds(1 + (2 * random.NextDouble())));
        }
    }

    public void Stop() => _isOver = true;

    // The processes are out of sight. A member that has exited fails the checks at the end of the run.
    public Task NoticeExitsAsync() => Task.CompletedTask;

    private async Task StrikeAsync(int member)
    {
        // The output is not redirected, because a server that the command restarts would keep the pipe open.
        var start = new ProcessStartInfo("sh", ["-c", command!]);
        start.Environment["MEMBER"] = (member + 1).ToString(CultureInfo.InvariantCulture);
        start.Environment["ENDPOINT"] = target.Members[member].Name;
        using Process process = Process.Start(start)!;
        using var limit = new CancellationTokenSource(Limit);
        string problem;
        try
        {
            await process.WaitForExitAsync(limit.Token);
            if (process.ExitCode == 0)
            {
                return;
            }

            problem = $"exited with status {process.ExitCode}";
        }
        catch (OperationCanceledException)
        {
            process.Kill();
            problem = $"did not end within {Limit.TotalMinutes} minutes";
        }

        throw new SetupException(
            $"The fault command for {target.Members[member].Name} {problem}, so the check is incomplete. "
            + "Undo the fault if it is still in effect, and delete the keys before the next check.");
    }
}
