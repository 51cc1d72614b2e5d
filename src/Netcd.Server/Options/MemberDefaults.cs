using Netcd.Core.Bootstrap;

namespace Netcd.Server.Options;

/// <summary>Gives the server's options the defaults of the core, so that each default is written only there.</summary>
internal static class MemberDefaults
{
    /// <summary>Returns new options in which every setting has its default.</summary>
    public static MemberOptions Create() =>
        new() { Name = "", DataDirectory = "", InitialCluster = "", PeerUrls = [], ClientUrls = [] };

    /// <summary>The default of every setting.</summary>
    public static MemberOptions Values { get; } = Create();
}
