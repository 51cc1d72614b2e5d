namespace Netcd.Release.Tests;

/// <summary>The entry point of the image starts a server without a password only if that is allowed.</summary>
public sealed class EntryPointTests
{
    private const string Started = "started:";
    private const string Refused = "refused";

    [LinuxTheory]
    [InlineData("", Started)]
    [InlineData("ALLOW_NONE_AUTHENTICATION=Yes", Started)]
    [InlineData("ALLOW_NONE_AUTHENTICATION=no", Refused)]
    [InlineData("ETCD_ROOT_PASSWORD=", Refused)]
    [InlineData("ETCD_ROOT_PASSWORD_FILE=", Refused)]
    [InlineData("ALLOW_NONE_AUTHENTICATION=yes ETCD_ROOT_PASSWORD=s3cret", Started + "s3cret")]
    [InlineData("ETCD_ROOT_PASSWORD_FILE=/secret", Started + "/secret")]
    public void The_server_gets_the_requested_password_or_is_not_started(string variables, string expected)
    {
        string entryPoint = Path.Join(RepositoryPaths.Root, "packaging/image/entrypoint.sh");
        string script = $"""
            env -i {variables} /bin/sh "$0" \
              /bin/sh -c 'printf {Started}%s $ETCD_ROOT_PASSWORD$ETCD_ROOT_PASSWORD_FILE' ||
              printf {Refused}
            """;
        Assert.Equal(expected, ReleaseFiles.Run("sh", "-c", script, entryPoint));
    }
}
