using System.Text;

namespace Netcd.Release.Tests;

/// <summary>The entry point of the image starts a server without a password only if that is allowed.</summary>
public sealed class EntryPointTests
{
    private const string Refused = "refused";

    [LinuxTheory]
    [InlineData("", "")]
    [InlineData("ALLOW_NONE_AUTHENTICATION=Yes", "")]
    [InlineData("ALLOW_NONE_AUTHENTICATION=no", Refused)]
    [InlineData("ETCD_ROOT_PASSWORD=", Refused)]
    [InlineData("ALLOW_NONE_AUTHENTICATION=yes ETCD_ROOT_PASSWORD=s3cret", "s3cret")]
    [InlineData("ETCD_ROOT_PASSWORD=other ETCD_ROOT_PASSWORD_FILE=password", @" from\a file")]
    [InlineData("ALLOW_NONE_AUTHENTICATION=yes ETCD_ROOT_PASSWORD_FILE=missing", Refused)]
    [InlineData("ALLOW_NONE_AUTHENTICATION=yes ETCD_ROOT_PASSWORD_FILE=/dev/null", Refused)]
    [InlineData("ETCD_ROOT_PASSWORD_FILE=windows", "s3cret")]
    [InlineData("ETCD_ROOT_PASSWORD_FILE=utf16", Refused)]
    public void The_server_gets_the_requested_password_or_is_not_started(string variables, string expected)
    {
        using var directory = new TempFolder();
        File.WriteAllText(directory["password"], " from\\a file\n");
        File.WriteAllText(directory["windows"], "s3cret\r\n\r\n", Encoding.UTF8);
        File.WriteAllText(directory["utf16"], "s3cret\r\n", Encoding.Unicode);
        string entryPoint = Path.Join(RepositoryPaths.Root, "packaging/image/entrypoint.sh");
        string script = $"""
            cd "$0" && env -i {variables} /bin/sh "$1" /bin/sh -c 'printf %s "$NETCD_ROOT_PASSWORD"' || printf {Refused}
            """;
        Assert.Equal(expected, ReleaseFiles.Run("sh", "-c", script, directory.Path, entryPoint));
    }
}
