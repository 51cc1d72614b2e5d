using System.Runtime.InteropServices;
using Netcd.Core.Membership;
using Netcd.Primitives;

namespace Netcd.Server.Options.Validation;

/// <summary>Versions the server reports.</summary>
internal static class BuildInfo
{
    /// <summary>The newest release of etcd that a member can stand for.</summary>
    public static string Etcd { get; } = EtcdRelease.Newest.ToString();

    /// <summary>Name and version of the runtime, where etcd names its Go version.</summary>
    public static string Runtime => ".NET " + Environment.Version;

    /// <summary>Operating system by Go's name.</summary>
    public static string OperatingSystemName =>
        OperatingSystem.IsLinux() ? "linux" : OperatingSystem.IsMacOS() ? "darwin" : OperatingSystem.IsWindows() ? "windows" : "unknown";

    /// <summary>CPU architecture by Go's name.</summary>
    public static string Architecture => RuntimeInformation.ProcessArchitecture switch
    {
        System.Runtime.InteropServices.Architecture.X64 => "amd64",
        System.Runtime.InteropServices.Architecture.Arm64 => "arm64",
        System.Runtime.InteropServices.Architecture.S390x => "s390x",
        System.Runtime.InteropServices.Architecture.Ppc64le => "ppc64le",
        var other => other.ToString().ToLowerInvariant(),
    };

    /// <summary>Version of netcd itself.</summary>
    public static string Netcd => ProductVersion.Netcd;

    /// <summary>Commit netcd was built from.</summary>
    public static string Commit => ProductVersion.Commit is { Length: > 0 } commit ? commit : "Not provided";
}
