using System.Globalization;

namespace Netcd.WebConsole.Values;

/// <summary>The field names of Kubernetes objects, read from the embedded file kubernetes-fields.txt.</summary>
internal static class KubernetesFields
{
    /// <summary>The field of the metadata that records which client set which field.</summary>
    public const string ManagedFields = "managedFields";

    private static readonly Dictionary<string, FieldTable> Messages = Load();

    /// <summary>Returns the fields of a kind. For an unknown kind, only its metadata has names.</summary>
    public static FieldTable Of(string apiVersion, string kind) =>
        Messages.GetValueOrDefault($"{apiVersion}/{kind}") ?? Messages["Object"];

    private static Dictionary<string, FieldTable> Load()
    {
        using var file = new StreamReader(typeof(Field).Assembly.GetManifestResourceStream("kubernetes-fields.txt")!);
        var messages = new Dictionary<string, FieldTable>(StringComparer.Ordinal);
        FieldTable Named(string name) =>
            messages.TryGetValue(name, out FieldTable? known) ? known : messages[name] = [];
        FieldTable current = [];
        int number = 0;
        while (file.ReadLine() is { } line)
        {
            foreach (string word in line.StartsWith('#') ? [] : line.Split(' ', StringSplitOptions.RemoveEmptyEntries))
            {
                if (word.EndsWith(':'))
                {
                    (current, number) = (Named(word[..^1]), 0);
                }
                else if (char.IsAsciiDigit(word[0]))
                {
                    number = int.Parse(word, CultureInfo.InvariantCulture) - 1;
                }
                else
                {
                    current[++number] = Parse(word, Named);
                }
            }
        }

        return messages;
    }

    private static Field Parse(string word, Func<string, FieldTable> named)
    {
        string[] parts = word.TrimEnd('*', '%', '!').Split('=');
        string type = parts is [_, var given] ? given : "";
        FieldForm form = type switch
        {
            "" => FieldForm.Text,
            "bool" => FieldForm.Flag,
            "bytes" => FieldForm.Bytes,
            "time" => FieldForm.Time,
            "microTime" => FieldForm.MicroTime,
            "quantity" => FieldForm.Quantity,
            "strings" => FieldForm.Strings,
            "json" => FieldForm.Json,
            "intOrString" => FieldForm.IntOrString,
            _ => parts[0].Length == 0 ? FieldForm.Inline : FieldForm.Message,
        };
        FieldTable? inner = type.Length > 0 && char.IsAsciiLetterUpper(type[0]) ? named(type) : null;
        return new Field(parts[0], form, inner, word[^1] switch
        {
            '*' => FieldShape.List,
            '%' => FieldShape.Map,
            '!' => FieldShape.Single,
            _ => FieldShape.OmittedIfZero,
        });
    }
}
