using Netcd.Core.State.Membership;
using Netcd.Server.Hosting;
using Netcd.Server.Options.Validation;

namespace Netcd.Embedded;

/// <summary>Translates <see cref="EmbeddedEtcdOptions"/> into the server's options.</summary>
internal static class ServerOptions
{
    // This is long enough for a previous process that is shutting down to release the directory.
    private static readonly TimeSpan DirectoryPatience = TimeSpan.FromSeconds(10);

    /// <summary>The server's options.</summary>
    /// <exception cref="MemberStartException">A setting is wrong; the message names it.</exception>
    public static EtcdOptions Of(EmbeddedEtcdOptions given)
    {
        var defaults = new UrlOptions();
        IReadOnlyList<EtcdUrl> clients = given.ClientUrl is { } client ? Read(nameof(given.ClientUrl), client) : [];
        IReadOnlyList<EtcdUrl> peers = given.PeerUrl is { } peer ? Read(nameof(given.PeerUrl), peer) : [];
        IReadOnlyList<EtcdUrl> advertisedPeers = peers.Count > 0 ? peers : defaults.AdvertisePeer;
        if (peers.Count == 0 && (given.InitialCluster is not null || given.JoinsRunningCluster))
        {
            throw new MemberStartException("EmbeddedEtcdOptions.PeerUrl is missing: a member of a cluster has to be found by the others");
        }

        var options = new EtcdOptions
        {
            Name = given.Name,
            DataDir = given.DataDirectory,
            Urls = new UrlOptions
            {
                ListenClient = clients,
                AdvertiseClient = clients.Count > 0 ? clients : Read("", InProcessClient.UrlOf("embedded")),
                ListenPeer = peers,
                AdvertisePeer = advertisedPeers,
            },
            Cluster = new ClusterOptions
            {
                InitialCluster = given.InitialCluster
                    ?? InitialCluster.ForName(given.Name, advertisedPeers.Select(static url => url.Text)),
                IsNew = !given.JoinsRunningCluster,
            },
        };
        options = options with { Member = options.Member with { DirectoryPatience = DirectoryPatience } };
        options = given.Configure?.Invoke(options) ?? options;
        string error = OptionsCheck.FirstError(options);
        return error.Length == 0 ? WithFullPaths(options) : throw new MemberStartException(error);
    }

    /// <summary>The host may change its working directory while the member uses these paths.</summary>
    private static EtcdOptions WithFullPaths(EtcdOptions options) => options with
    {
        DataDir = Full(options.DataDir),
        WalDir = Full(options.WalDir),
        Audit = options.Audit with { Path = Full(options.Audit.Path) },
        Limits = options.Limits with { QuotaFile = Full(options.Limits.QuotaFile) },
        Tls = options.Tls with { Client = WithFullPaths(options.Tls.Client), Peer = WithFullPaths(options.Tls.Peer) },
        Backup = options.Backup with
        {
            // A URL stays as it is, and so does a mistyped one, which the server explains.
            Location = options.Backup.Location is var location && (location.AsSpan().ContainsAny(":~$")
                || location.Contains("//", StringComparison.Ordinal)) ? location : Full(location),
            KeyFile = Full(options.Backup.KeyFile),
        },
    };

    private static TlsEndpointOptions WithFullPaths(TlsEndpointOptions tls) => tls with
    {
        CertFile = Full(tls.CertFile),
        KeyFile = Full(tls.KeyFile),
        ClientCertFile = Full(tls.ClientCertFile),
        ClientKeyFile = Full(tls.ClientKeyFile),
        TrustedCaFile = Full(tls.TrustedCaFile),
        CrlFile = Full(tls.CrlFile),
    };

    private static string Full(string path) =>
        path.Length == 0 || Path.IsPathRooted(path) ? path : Path.GetFullPath(path);

    private static IReadOnlyList<EtcdUrl> Read(string setting, string text) =>
        EtcdUrlList.TryParse(text, out IReadOnlyList<EtcdUrl> urls, out string error) ? urls : throw new MemberStartException($"EmbeddedEtcdOptions.{setting}: {error}");
}
