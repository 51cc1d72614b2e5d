using Netcd.CommandLine.Settings;
using Netcd.Etcd.Flags;
using Netcd.Primitives.GoText;

namespace Netcd.Etcd.Configuration;

/// <summary>A configuration file, read into settings with etcd's rules: unknown keys change nothing, nor does a null; types are strict.</summary>
internal static class ConfigFile
{
    /// <summary>Reads a file.</summary>
    public static FileSettings Read(string path)
    {
        var file = new FileSettings(path);
        try
        {
            Apply(YamlReader.Read(SettingsFile.ReadText(path)), file);
        }
        catch (SettingsFileException e)
        {
            file.Refuse(e.Message, e.Line);
        }

        return file;
    }

    private static void Apply(YamlNode root, FileSettings file)
    {
        if (root.Kind is not (YamlKind.Object or YamlKind.Null))
        {
            file.Refuse(ConfigValue.Unmarshal(root.KindName, "Go value", "embed.configYAML"), 1);
            return;
        }

        var texts = new List<(FlagSpec Spec, string Text, int Line)>();
        foreach (ConfigEntry entry in ConfigEntry.Flatten(root, file.UnknownKeys))
        {
            if (entry.ShapeError is { } shape)
            {
                file.Refuse(shape, entry.Node.Line);
                continue;
            }

            FlagSpec spec = entry.Spec!;
            if (!ConfigValue.TryRead(entry, out FlagValue? value, out string? text, out string problem))
            {
                file.Refuse(ValueAdvice.Join(problem, ValueAdvice.ForFile(spec, entry.Node.Text)), entry.Node.Line);
            }
            else if (text is { Length: > 0 })
            {
                texts.Add((spec, text, entry.Node.Line));
            }
            else if (value is not null)
            {
                file.Settings.Set(spec, value, $"{spec.ConfigKey} in {file.Path}");
            }
        }

        // As in etcd: types first, in one pass; what the texts mean afterwards, and there the first error ends it.
        foreach ((FlagSpec spec, string text, int line) in file.Error.Length > 0 ? [] : texts)
        {
            if (!FlagValueParser.TryParse(spec, text, out FlagValue value, out string problem))
            {
                bool isPlain = spec.Name != "initial-cluster-state";
                file.Refuse(isPlain ? ValueAdvice.Join($"unexpected error setting up {spec.Name}: {problem}", ValueAdvice.ForFlag(spec, text)) : "unexpected clusterState " + GoQuote.Quote(text), line, isPlain);
                return;
            }

            file.Settings.Set(spec, value, $"{spec.ConfigKey} in {file.Path}");
        }
    }
}
