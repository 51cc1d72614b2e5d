using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.Etcd.Configuration;
using Netcd.Primitives.GoText;
using Netcd.Server.Logging;
using Netcd.Server.Startup.Process;

namespace Netcd.Etcd.Proxies;

/// <summary><c>etcd gateway</c> and <c>etcd grpc-proxy</c>: finds the sub command, reads its flags, runs it.</summary>
/// <param name="streams">Standard output and error.</param>
/// <param name="environment">Environment variables.</param>
/// <param name="clock">Time.</param>
/// <param name="signals">Requests to end.</param>
internal sealed class ProxyCommand(StandardStreams streams, IReadOnlyDictionary<string, string> environment, TimeProvider clock, ISignalSource signals)
{
    private const string Gateway = "gateway";
    private const string GrpcProxy = "grpc-proxy";

    /// <summary>Whether a command line is one of a proxy.</summary>
    public static bool Takes(IReadOnlyList<string> arguments) => arguments is [Gateway or GrpcProxy, ..];

    /// <summary>Runs a command line.</summary>
    /// <param name="program">Path of the program.</param>
    /// <param name="arguments">The command line without it.</param>
    /// <returns>The exit code.</returns>
    public Task<int> RunAsync(string program, IReadOnlyList<string> arguments)
    {
        string group = arguments[0];
        bool isGateway = group == Gateway;
        string startSummary = isGateway ? "start the gateway" : "start the grpc proxy";
        int start = IndexOfSubCommand(arguments);
        if (start < 0 || arguments[start] != "start")
        {
            // A flag without a value hides the word after it, so that "--debug start" starts nothing.
            if (arguments.Count == 1 || arguments.Any(static word => word is "--help" or "-h" or "help"))
            {
                string help = ProxyHelp.OfGroup(group, group + " related command", startSummary);
                return Task.FromResult(streams.Print(help));
            }

            string mistake = start < 0 ? "missing command" : $"unknown command {GoQuote.Quote(arguments[start])}";
            streams.WriteError($"Error: {mistake} for \"etcd {group}\"\nRun 'etcd {group} start [flags]'.\n");
            return Task.FromResult(1);
        }

        IReadOnlyList<ProxyFlag> flags = isGateway ? GatewayFlags.All : GrpcProxyFlags.All;
        var values = new FlagValues([.. flags.Select(static f => f.Flag), Flag.Switch(FlagParser.Help, "help for start", 'h')]);
        var surplus = new List<string>();
        string[] words = [.. arguments.Take(start).Skip(1), .. arguments.Skip(start + 1)];
        if (FlagParser.Parse(words, values, surplus) is { Length: > 0 } problem)
        {
            streams.WriteError(FlagMistake.Describe(problem, $"etcd {group} start", values.Flags));
            return Task.FromResult(1);
        }

        if (values.Bool(FlagParser.Help))
        {
            return Task.FromResult(streams.Print($"{startSummary}\n\n{ProxyHelp.UsageOfStart(group, flags)}"));
        }

        try
        {
            SurplusArguments.Refuse(values, surplus, 0);
        }
        catch (CommandException e)
        {
            streams.WriteError($"Error: {e.Message}\n");
            return Task.FromResult(1);
        }

        return isGateway
            ? new GatewayProcess(values, streams, clock, signals, environment.GetValueOrDefault("NOTIFY_SOCKET")).RunAsync([program, .. arguments])
            : new GrpcProxyProcess(values, streams, clock, signals, environment.GetValueOrDefault("NOTIFY_SOCKET")).RunAsync();
    }

    /// <summary>The first word behind the group that is neither a flag nor the value of one: flags may stand before the sub command.</summary>
    private static int IndexOfSubCommand(IReadOnlyList<string> arguments)
    {
        for (int i = 1; i < arguments.Count; i++)
        {
            string word = arguments[i];
            if (!word.StartsWith('-'))
            {
                return i;
            }

            bool takesNext = !word.Contains('=') && word is not ("--help" or "-h");
            i += takesNext ? 1 : 0;
        }

        return -1;
    }
}
