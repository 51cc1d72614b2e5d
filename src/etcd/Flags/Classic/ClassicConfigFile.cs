using Netcd.CommandLine.Settings;
using Netcd.Telemetry.Logging;
using Tomlyn.Parsing;
using Tomlyn.Syntax;

namespace Netcd.Etcd.Flags.Classic;

/// <summary>The TOML file of etcd 0.x. What the command line or a variable set stays.</summary>
internal static class ClassicConfigFile
{
    private const string DefaultPath = "/etc/etcd/etcd.conf";

    /// <summary>Reads the file that <c>-config</c> names, or the default one when it exists.</summary>
    /// <returns>What is wrong; empty for nothing.</returns>
    public static string Apply(FlagSettings settings, ILog log)
    {
        settings.RemoveEmptyClassic();
        string given = settings.Find("config")?.Value.Text ?? "";
        string path = given.Length > 0 && given != "true" ? given : DefaultPath;
        if (path == DefaultPath && !File.Exists(path))
        {
            return "";
        }

        string text;
        try
        {
            text = SettingsFile.ReadText(path);
        }
        catch (SettingsFileException e)
        {
            return e.Line == 0 ? e.Message : $"{path}: line {e.Line}: {e.Message}";
        }

        DocumentSyntax document = SyntaxParser.Parse(text);
        if (document.Diagnostics.FirstOrDefault(static d => d.Kind == DiagnosticMessageKind.Error) is { } mistake)
        {
            return $"{path}: line {mistake.Span.Start.Line + 1}: {mistake.Message}";
        }

        foreach ((string key, string value) in document.Tables
            .SelectMany(static table => table.Items.Select(item => EntryOf($"{NameOf(table.Name!)}.", item)))
            .Concat(document.KeyValues.Select(static item => EntryOf("", item))))
        {
            if (FlagOf(key) is not { } spec)
            {
                log.Warn("unknown key in the configuration file", [("path", path), ("key", key)]);
                continue;
            }

            if (value.Length == 0 || settings.Find(spec.Target) is not null)
            {
                continue;
            }

            if (!FlagValueParser.TryParse(spec, value, out FlagValue parsed, out string problem))
            {
                return $"{path}: invalid value \"{value}\" for {key}: {problem}";
            }

            settings.Set(spec, parsed, $"{key} in {path}");
        }

        return "";
    }

    private static (string, string) EntryOf(string table, KeyValueSyntax item) =>
        (table + NameOf(item.Key!), TextOf(item.Value));

    private static string NameOf(KeySyntax key) =>
        string.Join('.', key.DotKeys.Select(static dotted => dotted.Key).Prepend(key.Key).Select(TextOf));

    private static string TextOf(SyntaxNode? node) => node switch
    {
        StringValueSyntax text => text.Value!,
        BareKeySyntax key => key.Key!.Text!,
        ArraySyntax array => string.Join(',', array.Items.Select(static item => TextOf(item.Value))),
        IntegerValueSyntax number => $"{number.Value}",
        FloatValueSyntax number => number.Token!.Text!,
        BooleanValueSyntax truth => truth.Token!.Text!,
        _ => $"{node}".Trim(),
    };

    private static FlagSpec? FlagOf(string key) => key switch
    {
        "verbose" => FlagTable.Find("v"),
        "very_verbose" => FlagTable.Find("vv"),
        "very_very_verbose" => FlagTable.Find("vvv"),
        _ => FlagTable.Find(key.Replace('_', '-').Replace('.', '-')),
    };
}
