using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Output;
using Netcd.Etcdctl.Session;
using Netcd.Primitives;

namespace Netcd.Etcdctl.Commands;

/// <summary>Adds the user's connection flags to suggested commands, so that they act on the same cluster.</summary>
/// <param name="flags">The flags before the environment is applied. Variables apply again by themselves.</param>
internal sealed class SuggestedCommands(FlagValues flags)
{
    private const string Tool = "etcdctl ";
    private const string And = " && ";
    private const string Then = "; ";

    private static readonly string[] Omitted =
        [GlobalFlags.Password, GlobalFlags.Debug, OutputFlags.WriteOut.Name, OutputFlags.Hex.Name];

    private readonly string[] _flags =
    [
        .. from flag in GlobalFlags.All
           where flags.IsSet(flag.Name) && !Omitted.Contains(flag.Name)
           select $"--{flag.Name}={ValueOf(flag.Name, flags)} ",
    ];

    /// <summary>Whether to give more time to commands that take longer than the default on a large database.</summary>
    public bool ExtendsTimeout { get; set; }

    /// <summary>Returns a command line with the flags added to each call of etcdctl.</summary>
    public string? Complete(string? line) =>
        line is null ? null : string.Join(Then, line.Split(Then).Select(CompleteChain));

    /// <summary>Returns the variable from which the commands take their cluster, as NAME=VALUE, or null.</summary>
    /// <remarks>It may have been set for one command only, in a shell that otherwise reaches another cluster.</remarks>
    public string? ClusterVariable(ToolContext context) => (
        from flag in (string[])[GlobalFlags.Endpoints, GlobalFlags.DiscoverySrv]
        where !_flags.Any(given => given.StartsWith($"--{flag}=", StringComparison.Ordinal))
        let name = FlagEnvironment.NameOf(flag)
        where context.Environment.GetValueOrDefault(name) is [_, ..]
        select $"{name}={ShellText.Quote(context.Environment[name])}").FirstOrDefault();

    /// <summary>Returns a text with the flags added to each command between backticks.</summary>
    public string CompleteQuoted(string text) =>
        string.Join('`', text.Split('`').Select((part, index) => index % 2 == 1 ? Complete(part) : part));

    // A command for one member has its own endpoint, to which the user's endpoints must not be added.
    private string FlagsFor(string command) => string.Concat(_flags.Where(flag =>
        !command.Contains("--endpoints=", StringComparison.Ordinal)
        || flag.Split('=')[0] is not ("--endpoints" or "--discovery-srv")));

    private string CompleteChain(string chain) => string.Join(And, chain.Split(And).Select(
        command => command.StartsWith(Tool, StringComparison.Ordinal) ? WithFlags(command) : command));

    private string WithFlags(string command) => command.Insert(Tool.Length, FlagsFor(command))
        + (ExtendsTimeout && command.Split(' ')[1] is "compact" or "defrag" ? " --command-timeout=10m" : "");

    // Secrets stay out of the output, which often ends up in tickets. etcdctl prompts for a missing password.
    private static string ValueOf(string name, FlagValues flags) => name switch
    {
        GlobalFlags.AuthToken => "\"$TOKEN\"",
        GlobalFlags.User when !flags.IsSet(GlobalFlags.Password) => ShellText.Quote(flags.Text(name).Split(':')[0]),
        _ => ShellText.Quote(flags.Text(name)),
    };
}
