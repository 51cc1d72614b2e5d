using Netcd.Core.Membership;
using Netcd.Primitives;

namespace Netcd.CommandLine.Commands;

/// <summary>version.</summary>
internal static class VersionCommand
{
    /// <summary>The command of a tool.</summary>
    public static Command<TContext> Of<TContext>(ToolInfo tool)
        where TContext : ToolContext => new()
        {
            Usage = "version",
            UsedArguments = 0,
            Summary = $"Prints the version of {tool.Name}",
            Run = (context, invocation) =>
            {
                EtcdRelease release = EmulatedRelease.OrNewest(context, invocation.Flags);
                context.Out.Line($"{tool.Name} version: {release}\nAPI version: {release.Line.MajorMinor}");
                if (context.Out.IsTerminal)
                {
                    // For people; scripts get etcd's lines.
                    context.Out.Line($"netcd version: {ProductVersion.Netcd}");
                }

                return Task.FromResult(ExitCode.Success);
            },
        };
}
