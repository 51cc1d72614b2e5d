using System.Text;
using Netcd.Etcd.Configuration;
using Netcd.Etcd.Flags;
using Netcd.Etcd.Init;
using Netcd.Etcd.Proxies;
using Netcd.Server.Logging;
using Netcd.Server.Options.Validation;
using static Netcd.TestSupport.ReferencePage;

namespace Netcd.Etcd.Tests.Reference;

/// <summary>Generates docs/reference/flags.md from the flag tables of the <c>etcd</c> program.</summary>
internal static class FlagsPage
{
    private const string Introduction = $"""
        # Server flags

        {Notice}

        You can configure the server in three ways:

        - **Flags** on the command line, such as `--data-dir /var/lib/etcd`.
        - **Environment variables.** Write the flag in upper case, replace each dash with an underscore and add the
          prefix `ETCD_`, as in `ETCD_DATA_DIR`. The server refuses to start if a flag and its variable are both set.
          The other backup variables are read only if a backup location is set.
        - **A configuration file** in YAML or JSON, named by `--config-file`. The server then ignores all other flags
          and their variables. A key has the name of its flag unless the description gives another one, in which a dot
          separates nested keys.

        Durations use Go's syntax, such as `500ms` or `1m30s`. In the file, those that etcd has too are numbers of
        nanoseconds. Lists are separated by commas. To turn off a switch that is on by default, write `--name=false`.

        """;

    public static string Write()
    {
        var page = new StringBuilder(Introduction);
        ILookup<FlagGroup, FlagSpec> groups = FlagTable.All.ToLookup(static flag => flag.Group);
        foreach (IGrouping<FlagGroup, FlagSpec> group in groups.Where(static g => g.Key != FlagGroup.Hidden))
        {
            page.Append($"\n## {HelpText.TitleOf(group.Key)}\n").Append(Header("Flag", "Default", "Description"));
            page.AppendJoin("", group.Select(static f => Row(Code("--" + f.Name), Code(f.Default), Describe(f))));
        }

        page.Append("\n## Feature gates\n\nSet these with `--feature-gates Name=true`.\n");
        page.Append(Header("Gate", "Stage", "Since etcd", "Equivalent flag"));
        foreach (FeatureGate gate in FeatureGate.All)
        {
            FlagSpec? flag = FlagTable.All.FirstOrDefault(f => f.Gate == gate.Name);
            page.Append(Row(Code(gate.Name), gate.Stage, gate.Since.Line.MajorMinor, CodeOf(flag?.Name)));
        }

        page.Append("\n## Flags of older etcd versions\n\n");
        page.Append("`etcd --help` does not list these flags. See also [the classic APIs](classic.md).\n");
        page.Append(Header("Flag", "Use instead"));
        foreach (IGrouping<string, FlagSpec> old in groups[FlagGroup.Hidden].GroupBy(Replacement))
        {
            page.Append(Row(string.Join(", ", old.Select(static flag => CodeOf(flag.Name))), old.Key));
        }

        page.Append($"\n## etcd init\n\n```text\n{InitHelp().Trim()}\n```\n");
        AppendProxy(page, "gateway", GatewayFlags.All);
        AppendProxy(page, "grpc-proxy", GrpcProxyFlags.All);
        return page.ToString();
    }

    private static string Describe(FlagSpec flag)
    {
        string[] parts =
        [
            flag.AliasOf is { } target ? $"Alias for `--{target}`." : Escape(flag.Help),
            flag.MissingPart.Length > 0 ? "Not supported: only the default is accepted." : "",
            flag.IsDeprecated ? "Deprecated." : "",
            flag.ConfigKey.Length == 0 ? "Has no key in the configuration file."
                : flag.ConfigKey != flag.Name ? $"File key: `{flag.ConfigKey}`."
                : "",
        ];
        return string.Join(' ', parts.Where(static part => part.Length > 0));
    }

    private static string Replacement(FlagSpec flag) =>
        flag.ReplacedBy.Length > 0 ? Escape(flag.ReplacedBy)
        : flag.AliasOf is not null ? CodeOf(flag.AliasOf)
        : "No replacement. Some of these take effect together with other flags of etcd 0.x; the rest are ignored.";

    private static string CodeOf(string? flag) => flag is null ? "" : Code("--" + flag);

    private static string InitHelp()
    {
        using var output = new MemoryStream();
        Assert.Equal(0, new InitCommand(new StandardStreams(output, Stream.Null)).Run([InitCommand.Name, "--help"]));
        return Encoding.UTF8.GetString(output.ToArray());
    }

    private static void AppendProxy(StringBuilder page, string name, IEnumerable<ProxyFlag> flags)
    {
        page.Append($"\n## etcd {name} start\n\n");
        page.Append("This command reads neither the environment variables nor a configuration file.\n");
        page.Append(Header("Flag", "Default", "Description"));
        foreach (ProxyFlag one in flags)
        {
            page.Append(Row(CodeOf(one.Flag.Name), Code(one.Flag.Default), Escape(one.Flag.Help)));
        }
    }
}
