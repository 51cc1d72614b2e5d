using System.Runtime.InteropServices;

namespace Netcd.CommandLine.Startup;

/// <summary>Lets .NET find OpenSSL 4. It looks only for earlier versions, and aborts if there is none.</summary>
internal static class OpenSslVersion
{
    /// <summary>Selects OpenSSL 4 if it is the only version, unless the user has selected one.</summary>
    public static void SelectIfOnlyNewer()
    {
        // Loading a library takes milliseconds, so the one that is usually missing is tried first.
        if (OperatingSystem.IsLinux() && Exists("4") && !Exists("3") && !Exists("1.1"))
        {
            // The runtime reads the C library's environment, which Environment.SetEnvironmentVariable does not change.
            _ = SetVariable([.. "DOTNET_OPENSSL_VERSION_OVERRIDE\0"u8], [.. "4\0"u8], overwrite: 0);
        }
    }

    private static bool Exists(string version) => NativeLibrary.TryLoad($"libssl.so.{version}", out _);

    [DllImport("libc", EntryPoint = "setenv")]
    private static extern int SetVariable(byte[] name, byte[] value, int overwrite);
}
