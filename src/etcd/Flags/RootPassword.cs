using Netcd.CommandLine.Settings;
using Netcd.Server.Hosting;
using Netcd.Telemetry.Logging;

namespace Netcd.Etcd.Flags;

/// <summary>Reads the password that the environment requests for the user root.</summary>
internal static class RootPassword
{
    /// <summary>The hidden command with which the image's health check gets the password.</summary>
    public const string Command = "__password";

    public const string Variable = "ETCD_ROOT_PASSWORD";
    public const string FileVariable = Variable + "_FILE";

    /// <summary>The chart sets this one, and it takes precedence.</summary>
    private const string OwnVariable = "NETCD_ROOT_PASSWORD";

    /// <summary>The image's entry point sets this one, because Bitnami's image also protects existing data.</summary>
    private const string ImageVariable = "NETCD_IMAGE";

    private const string AllowVariable = "ALLOW_NONE_AUTHENTICATION";

    /// <summary>Adds what the environment requests to the options.</summary>
    public static AuthOptions AddTo(
        AuthOptions options, IReadOnlyDictionary<string, string> environment, string password)
    {
        // A variable that is set but empty counts, because that is how a missing secret arrives.
        string allowance = environment.GetValueOrDefault(AllowVariable, "").ToUpperInvariant();
        bool isMissing = password.Length == 0 && allowance is not ("YES" or "TRUE" or "1")
            && (allowance.Length > 0 || ((string[])[OwnVariable, Variable, FileVariable]).Any(environment.ContainsKey));
        return password.Length == 0 && !isMissing ? options : options with
        {
            RootPassword = () => password,
            IsRootPasswordForBootstrap = isMissing || !(IsSet(OwnVariable) || IsSet(ImageVariable)),
        };

        bool IsSet(string name) => environment.GetValueOrDefault(name, "").Length > 0;
    }

    /// <summary>Warns of characters in a password file that its author has probably not meant.</summary>
    public static void WarnOfOddFile(IReadOnlyDictionary<string, string> environment, string password, ILog log)
    {
        if (environment.GetValueOrDefault(FileVariable, "") is { Length: > 0 } path
            && (password.Any(char.IsControl) || password.Trim(' ') != password))
        {
            log.Warn(
                "the password file has several lines, control characters or spaces at an end; "
                + "they are all part of the password",
                [("path", path)]);
        }
    }

    /// <summary>Gives an empty password if none is requested.</summary>
    /// <returns>False if a file is named that has no password.</returns>
    public static bool TryRead(IReadOnlyDictionary<string, string> environment, out string password, out string error)
    {
        (password, error) = (environment.GetValueOrDefault(OwnVariable, ""), "");
        string path = environment.GetValueOrDefault(FileVariable, "");
        if (password.Length > 0 || path.Length == 0)
        {
            password = password.Length > 0 ? password : environment.GetValueOrDefault(Variable, "");
            return true;
        }

        string problem = $"{path} is empty";
        try
        {
            password = SettingsFile.ReadPassword(path);
        }
        catch (SettingsFileException e)
        {
            problem = e.Message;
        }

        error = password.Length > 0 ? "" : $"{FileVariable} must name a file with the password of root: {problem}";
        return password.Length > 0;
    }
}
