using System.Runtime.InteropServices;
using System.Security.Cryptography;

namespace Netcd.Rpc;

/// <summary>Finds the OpenSSL libraries that .NET has loaded, for functions that .NET does not offer.</summary>
internal static class OpenSslLibrary
{
    /// <summary>Returns the handle of <c>libcrypto</c> or <c>libssl</c>, or 0 if there is none.</summary>
    public static nint Find(string name)
    {
        long major = OperatingSystem.IsLinux() ? SafeEvpPKeyHandle.OpenSslVersion >> 28 : 0;
        string suffix = major == 1 ? "1.1" : $"{major}";
        return major > 0 && NativeLibrary.TryLoad($"{name}.so.{suffix}", out nint library) ? library : 0;
    }

    /// <summary>Returns a function of a library, or null if it has none of that name.</summary>
    public static T? Function<T>(nint library, string name)
        where T : Delegate =>
        library != 0 && NativeLibrary.TryGetExport(library, name, out nint address)
            ? Marshal.GetDelegateForFunctionPointer<T>(address)
            : null;
}
