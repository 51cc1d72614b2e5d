using System.Text.Unicode;
using Google.Protobuf;
using Netcd.CommandLine.Commands;
using Netcd.WebConsole.Values;

namespace Netcd.Etcdctl.Access;

/// <summary>Writes the YAML that <see cref="AuthFileReader"/> reads. Equal states give equal text.</summary>
internal static class AuthFileWriter
{
    /// <exception cref="CommandException">The text would be too large to be applied.</exception>
    public static string Write(AuthState state)
    {
        var yaml = new YamlWriter();
        yaml.BeginField("enabled", 0);
        yaml.WriteLiteral(state.IsEnabled == true ? "true" : "false");
        WriteSection(yaml, "roles", state.Roles, WritePermissions);
        WriteSection(yaml, "users", state.Users, WriteUser);

        // The reader takes a literal replacement character for a sign of the wrong encoding.
        return yaml.IsTooLong
            ? throw new CommandException(ExitCode.Error, "the users and roles exceed the 16 MiB that a file can have")
            : yaml.ToString().Replace("\uFFFD", @"\uFFFD", StringComparison.Ordinal);
    }

    private static void WriteSection<T>(
        YamlWriter yaml, string title, SortedDictionary<string, T> entries, Action<YamlWriter, T> write)
    {
        yaml.BeginField(title, 0);
        int start = yaml.BeginBlock(isItem: false);
        foreach ((string name, T entry) in entries)
        {
            yaml.BeginField(name, 1);
            write(yaml, entry);
        }

        if (yaml.CancelEmptyBlock(start))
        {
            yaml.WriteLiteral("{}");
        }
    }

    private static void WritePermissions(YamlWriter yaml, Grant[] grants)
    {
        int start = yaml.BeginBlock(isItem: false);
        foreach (Grant grant in Grant.Merge(grants))
        {
            yaml.BeginItem(2);
            yaml.BeginBlock(isItem: true);
            foreach ((string name, ByteString key) in grant.Fields)
            {
                yaml.BeginField(name, 3);
                yaml.WriteLiteral(
                    Utf8.IsValid(key.Span) ? YamlWriter.Scalar(key.ToStringUtf8()) : $"!!binary {key.ToBase64()}");
            }

            yaml.BeginField("access", 3);
            yaml.WriteLiteral(grant.Access);
        }

        if (yaml.CancelEmptyBlock(start))
        {
            yaml.WriteLiteral("[]");
        }
    }

    private static void WriteUser(YamlWriter yaml, string[] roles)
    {
        yaml.BeginBlock(isItem: false);
        yaml.BeginField("roles", 2);
        yaml.WriteLiteral($"[{string.Join(", ", roles.Order(StringComparer.Ordinal).Select(YamlWriter.Scalar))}]");
    }
}
