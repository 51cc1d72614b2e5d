using Netcd.Etcd.Tests.Support;

namespace Netcd.Etcd.Tests;

/// <summary>How the password of root reaches the server.</summary>
public sealed class RootPasswordSettingTests
{
    [Theory]
    [InlineData("NETCD_ROOT_PASSWORD")]
    [InlineData("ETCD_ROOT_PASSWORD")]
    public void A_variable_sets_it_and_is_not_logged(string variable)
    {
        Start start = Start.With(new Dictionary<string, string> { [variable] = "s3cret" });
        Assert.Equal("s3cret", start.Options.Auth.RootPassword?.Invoke());
        Assert.DoesNotContain("s3cret", start.Error + start.Options, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("\uFEFFfrom a file\r\n", "from a file")]
    [InlineData(" from\\a file\n", " from\\a file")]
    [InlineData("\n", null)]
    [InlineData(" \t\r\n \n", null)]
    [InlineData(null, null)]
    public void A_file_takes_precedence_and_must_have_a_password(string? content, string? password)
    {
        using var folder = new TestSupport.TempFolder();
        if (content is not null)
        {
            File.WriteAllText(folder["password"], content);
        }

        Start start = Start.With(new Dictionary<string, string>
        {
            ["ETCD_ROOT_PASSWORD"] = "other",
            ["ETCD_ROOT_PASSWORD_FILE"] = folder["password"],
        });

        Assert.Equal(password, start.Loaded?.Options.Auth.RootPassword?.Invoke());
        Assert.Equal(password is null, start.Refusal?.Contains("must name a file with the password") == true);
        Assert.Equal(password?[0] == ' ', start.Error.Contains("part of the password", StringComparison.Ordinal));
    }
}
