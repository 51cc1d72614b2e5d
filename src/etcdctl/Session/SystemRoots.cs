using System.Runtime.InteropServices;
using Netcd.Client;

namespace Netcd.Etcdctl.Session;

/// <summary>
/// .NET parses all of the system's root certificates for the first chain that it builds, even if it is told to trust
/// others instead. That takes longer than the rest of a command.
/// </summary>
internal static class SystemRoots
{
    /// <summary>Returns whether a command verifies all of its servers with <c>--cacert</c>.</summary>
    /// <param name="options">The settings for the cluster.</param>
    /// <param name="words">The arguments and variables, which can name a mirror or a backup location.</param>
    public static bool AreUnused(EtcdClientOptions options, IEnumerable<string> words) =>
        options is { Tls.CaFile: not null, Proxy: null }
        && !words.Any(static word => word == "make-mirror" || word.Contains("s3:", StringComparison.OrdinalIgnoreCase));

    /// <summary>Hides them from this process, but not from its children. Call it before any use of TLS.</summary>
    public static void Hide()
    {
        foreach (string name in OperatingSystem.IsLinux() ? (string[])["SSL_CERT_FILE", "SSL_CERT_DIR"] : [])
        {
            // This makes .NET keep its own copy of the environment, which is the one that children get.
            Environment.SetEnvironmentVariable(name, Environment.GetEnvironmentVariable(name));
            _ = SetVariable(name, "/dev/null/none", overwrite: 1);
        }
    }

    [DllImport("libc", EntryPoint = "setenv", BestFitMapping = false)]
    private static extern int SetVariable(string name, string value, int overwrite);
}
