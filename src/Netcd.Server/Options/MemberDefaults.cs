using Netcd.Core.Bootstrap;

namespace Netcd.Server.Options;

/// <summary>Gives the server's options the defaults of the core, so that each default is written only there.</summary>
internal static class MemberDefaults
{
    /// <summary>The default of every setting.</summary>
    public static MemberOptions Values { get; } =
        new() { Name = "", DataDirectory = "", InitialCluster = "", PeerUrls = [], ClientUrls = [] };
}
