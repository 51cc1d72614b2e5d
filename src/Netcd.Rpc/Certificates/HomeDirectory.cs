namespace Netcd.Rpc.Certificates;

/// <summary>
/// Makes TLS work for a user who has neither <c>HOME</c> nor an entry in <c>/etc/passwd</c>. Whenever .NET builds a
/// certificate chain, it looks for a store below the home directory, and throws if there is no such directory.
/// </summary>
internal static class HomeDirectory
{
    /// <summary>Sets <c>HOME</c> to <c>/</c> if the user has no home directory, as container runtimes do.</summary>
    public static void EnsureDefined()
    {
        if (OperatingSystem.IsWindows() || Environment.GetEnvironmentVariable("HOME") is { Length: > 0 })
        {
            return;
        }

        string home = Environment.GetFolderPath(
            Environment.SpecialFolder.UserProfile, Environment.SpecialFolderOption.DoNotVerify);
        if (home is "" or "/")
        {
            Environment.SetEnvironmentVariable("HOME", "/");
        }
    }
}
