using Netcd.CommandLine.Flags;
using Netcd.Core.Membership;

namespace Netcd.CommandLine.Commands;

/// <summary>
/// The release of etcd whose output a tool has, where that of releases differs: the one that the user names, else the one of the server or of the files that the
/// command is about, else the newest. So what reads the output goes on working until its cluster is moved to another release, as with etcd's own tools.
/// </summary>
internal static class EmulatedRelease
{
    private const string Name = "emulated-version";

    /// <summary>The server's variable of the same meaning.</summary>
    private const string Variable = "ETCD_EMULATED_VERSION";

    /// <summary>What a server calls the choice that it makes itself; the variable may be there for one.</summary>
    private const string Automatic = "auto";

    /// <summary>The flag that names a release.</summary>
    public static readonly Flag Flag = Flag.Text(Name,
        "etcd version whose output format to use: 3.5, 3.6 or 3.7 (auto uses the version of the server or the files)",
        Automatic);

    /// <summary>The release that flag or variable name; null: none.</summary>
    /// <exception cref="CommandException">It is no release that netcd knows.</exception>
    public static EtcdRelease? Asked(ToolContext context, FlagValues flags)
    {
        string text = flags.IsSet(Name) ? flags.Text(Name) : context.Environment.GetValueOrDefault(Variable, Automatic);
        return text is "" or Automatic
            ? null
            : EtcdRelease.Parse(text)
                ?? throw new CommandException(ExitCode.BadFeature,
                    $"unknown version \"{text}\": --{Name} must be 3.5, 3.6, 3.7 or {Automatic}");
    }

    /// <summary>The release for a command that is about no server and no files.</summary>
    /// <inheritdoc cref="Asked"/>
    public static EtcdRelease OrNewest(ToolContext context, FlagValues flags) => Asked(context, flags) ?? EtcdRelease.Newest;

    /// <summary>What a tool tells of itself in its help, which is given before flags count.</summary>
    public static ToolInfo Describe(ToolContext context, ToolInfo tool)
    {
        EtcdRelease release = EtcdRelease.Parse(context.Environment.GetValueOrDefault(Variable, "")) ?? EtcdRelease.Newest;
        return tool with { Version = release.ToString(), ApiVersion = release.Line.MajorMinor };
    }

    /// <summary>The release for a command that is about files.</summary>
    /// <param name="context">The run.</param>
    /// <param name="flags">Its flags.</param>
    /// <param name="version">The release that the files are of; null: they do not tell, as those of 3.5 and older may not.</param>
    /// <exception cref="CommandException">The user names a release that netcd does not know.</exception>
    public static EtcdRelease OfFiles(ToolContext context, FlagValues flags, EtcdVersion? version) =>
        Asked(context, flags) ?? (version is { } known ? Of(known) : EtcdRelease.V35);

    /// <summary>The release whose tools belong to a server or to files.</summary>
    /// <param name="version">What they say of themselves.</param>
    public static EtcdRelease Of(EtcdVersion version) => EtcdRelease.For(version) ?? EtcdRelease.Newest;
}
