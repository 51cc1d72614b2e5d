using System.Text;
using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Output;
using Netcd.CommandLine.Settings;
using Netcd.Primitives.GoText;

namespace Netcd.Etcdctl.Access;

/// <summary>Reads a file of users and roles, and the passwords that it refers to.</summary>
/// <param name="path">The file. The paths of password files are relative to its directory.</param>
/// <param name="environment">The variables that hold passwords.</param>
internal sealed class AuthFileReader(string path, IReadOnlyDictionary<string, string> environment)
{
    private const string PasswordVariable = "password-env";
    private const string PasswordFile = "password-file";

    /// <summary>The longest input of bcrypt.</summary>
    private const int MaxPasswordBytes = 72;

    /// <exception cref="CommandException">The file or a password cannot be read, or has a mistake.</exception>
    public AuthState Read()
    {
        try
        {
            return ReadState(YamlReader.ReadLiteral(SettingsFile.ReadText(path)));
        }
        catch (SettingsFileException e)
        {
            string place = e.Line > 0 ? $"{path}, line {e.Line}" : path;
            throw new CommandException(
                ExitCode.InvalidInput, TerminalText.Printable($"{place}: {e.Cause}. Nothing was changed"));
        }
    }

    private static SettingsFileException Mistake(YamlNode node, string cause) => new(cause, node.Line);

    private static IReadOnlyDictionary<string, YamlNode> Mapping(YamlNode node, string expected) =>
        node.Kind is YamlKind.Object or YamlKind.Null ? node.Members : throw Mistake(node, $"expected {expected}");

    private static IReadOnlyList<YamlNode> List(YamlNode node, string expected) =>
        node.Kind is YamlKind.Array or YamlKind.Null ? node.Items : throw Mistake(node, $"expected {expected}");

    private static IReadOnlyDictionary<string, YamlNode> Fields(YamlNode node, params string[] known)
    {
        string names = string.Join(", ", known);
        IReadOnlyDictionary<string, YamlNode> fields = Mapping(node, $"a mapping with the fields {names}");
        return fields.Keys.Except(known).FirstOrDefault() is { } unknown
            ? throw Mistake(fields[unknown], $"unknown field {GoQuote.Quote(unknown)}; the fields here are {names}")
            : fields;
    }

    // A template with a missing variable leaves no value, which must not become the prefix of all keys.
    private static string Text(YamlNode node, string name) => node.Kind == YamlKind.String
        ? node.Text
        : throw Mistake(node, $"{name} needs a value that is a string; put it in quotes if it has special characters");

    private static string Name(YamlNode node, string name) => name.Length > 0 && ArgumentBytes.IsText(name)
        ? name
        : throw Mistake(node, "the name of a user or a role must be text, and not empty");

    private static Grant ReadGrant(YamlNode node)
    {
        IReadOnlyDictionary<string, YamlNode> fields = Fields(node, "key", "prefix", "from", "to", "access");
        EtcdBytes Key(string name) => ByteText.ToBytes(Text(fields[name], name));
        KeyRange range = fields.Keys.Where(static name => name != "access").ToArray() switch
        {
            ["key"] => KeyRange.One(Key("key")),
            ["prefix"] => KeyRange.Prefix(Key("prefix")),
            ["from"] => KeyRange.From(Key("from")),
            ["from", "to"] => KeyRange.Between(KeyRange.From(Key("from")).Start, Key("to")),
            _ => throw Mistake(node, "a permission needs exactly one of key, prefix and from, and only from takes to"),
        };
        bool isReversed =
            fields.ContainsKey("to") && range.Start.Bytes.Span.SequenceCompareTo(range.End.Bytes.Span) >= 0;
        if (range.Start.Length == 0 || isReversed)
        {
            throw Mistake(node, "the permission covers no key; a key must not be empty, and to must sort after from");
        }

        return new Grant(range, fields.GetValueOrDefault("access")?.Text.ToLowerInvariant() switch
        {
            "read" => Operations.Read,
            "write" => Operations.Write,
            "readwrite" => Operations.ReadWrite,
            _ => throw Mistake(node, "a permission needs the field access, with read, write or readwrite"),
        });
    }

    private static void ReadRole(AuthState state, string name, YamlNode node)
    {
        Grant[] grants = Grant.Merge(List(node, "a list of permissions, each after a dash").Select(ReadGrant));
        if (AuthState.IsTemporary(name))
        {
            throw Mistake(node, "this role is left over from an interrupted run; remove it from the file");
        }

        if (name != AuthState.Root)
        {
            state.Roles[Name(node, name)] = grants;
        }
        else if (grants.Length > 0)
        {
            throw Mistake(node, "the role root always allows everything; remove its permissions, or rename it");
        }
    }

    private AuthState ReadState(YamlNode root)
    {
        if (root.Kind == YamlKind.Null)
        {
            throw new SettingsFileException("the file is empty; `etcdctl auth export` prints one to begin with");
        }

        IReadOnlyDictionary<string, YamlNode> fields = Fields(root, "enabled", "roles", "users");
        var state = new AuthState();
        if (fields.TryGetValue("enabled", out YamlNode? enabled))
        {
            state.IsEnabled = enabled.Text.ToLowerInvariant() switch
            {
                "true" or "yes" or "on" => true,
                "false" or "no" or "off" => false,
                _ => throw Mistake(enabled, "enabled must be true or false"),
            };
        }

        IReadOnlyDictionary<string, YamlNode> Section(string name) =>
            Mapping(fields.GetValueOrDefault(name, YamlNode.Null), $"the {name} by name, as in `NAME:` without a dash");
        foreach ((string name, YamlNode role) in Section("roles"))
        {
            ReadRole(state, name, role);
        }

        foreach ((string name, YamlNode user) in Section("users"))
        {
            ReadUser(state, Name(user, name), user);
        }

        return state;
    }

    private void ReadUser(AuthState state, string name, YamlNode node)
    {
        IReadOnlyDictionary<string, YamlNode> fields = Fields(node, "roles", PasswordVariable, PasswordFile);
        state.Users[name] =
        [
            .. List(fields.GetValueOrDefault("roles", YamlNode.Null), "a list of roles, such as [shop]")
                .Select(static role => Name(role, Text(role, "a role"))).Distinct(),
        ];
        switch (fields.Keys.Where(static field => field != "roles").ToArray())
        {
            case [var source]:
                state.Passwords[name] = ReadPassword(source, fields[source]);
                break;
            case [_, _]:
                throw Mistake(node, $"a user can have {PasswordVariable} or {PasswordFile}, but not both");
        }
    }

    private string ReadPassword(string source, YamlNode node)
    {
        string name = Text(node, source);
        string password;
        try
        {
            password = source == PasswordFile
                ? SettingsFile.ReadPassword(Path.Combine(Path.GetDirectoryName(Path.GetFullPath(path))!, name))
                : environment.GetValueOrDefault(name)
                    ?? throw new SettingsFileException($"the variable {GoQuote.Quote(name)} is not set");
        }
        catch (Exception e) when (e is SettingsFileException or ArgumentException)
        {
            throw Mistake(node, $"cannot read the password: {e.Message}");
        }

        bool isUsable = !string.IsNullOrWhiteSpace(password) && ArgumentBytes.IsText(password)
            && Encoding.UTF8.GetByteCount(password) <= MaxPasswordBytes;
        return isUsable ? password : throw Mistake(
            node,
            $"the password in {GoQuote.Quote(name)} must be text of 1 to {MaxPasswordBytes} bytes. For a user "
            + $"without a password, leave out {source}");
    }
}
