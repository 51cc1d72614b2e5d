namespace Netcd.Etcd.Flags;

/// <summary>Reads the password that the environment requests for the user root.</summary>
internal static class RootPassword
{
    public const string Variable = "ETCD_ROOT_PASSWORD";
    public const string FileVariable = Variable + "_FILE";

    /// <summary>The chart and the entry point of the image set this one, and it takes precedence.</summary>
    private const string OwnVariable = "NETCD_ROOT_PASSWORD";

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
            password = SettingsFile.ReadText(path).Replace("\r\n", "\n", StringComparison.Ordinal).TrimEnd('\r', '\n');
        }
        catch (SettingsFileException e)
        {
            problem = e.Message;
        }

        error = password.Length > 0 ? "" : $"{FileVariable} must name a file with the password of root: {problem}";
        return password.Length > 0;
    }
}
