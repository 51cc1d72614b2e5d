using Netcd.Server.Options.Validation;

namespace Netcd.Etcd.Flags;

internal static partial class FlagTable
{
    private static FlagSpec[] Clustering() =>
    [
        new("initial-advertise-peer-urls", FlagKind.Urls, "http://localhost:2380", FlagGroup.Clustering,
            "Peer URLs of this member to advertise to the cluster, comma-separated.")
            { Set = Into.Urls((o, v) => o with { AdvertisePeer = v.Urls }) },
        new("initial-cluster", FlagKind.String, "default=http://localhost:2380", FlagGroup.Clustering,
            "Members of the cluster at bootstrap, as NAME=URL,NAME=URL. Repeat a name to give a member several URLs.")
            { Set = Into.Cluster((o, v) => o with { InitialCluster = v.Text }) },
        new("initial-cluster-state", FlagKind.Choice, "new", FlagGroup.Clustering,
            "Whether to bootstrap a cluster (new) or join one (existing). Ignored once the member has data.")
            { Choices = ["new", "existing"], Set = Into.Cluster((o, v) => o with { IsNew = v.Text == "new" }) },
        new("initial-cluster-token", FlagKind.String, "etcd-cluster", FlagGroup.Clustering,
            "Token that makes the cluster and member IDs differ from those of other clusters.")
            { Set = Into.Cluster((o, v) => o with { Token = v.Text }) },
        new("advertise-client-urls", FlagKind.Urls, "http://localhost:2379", FlagGroup.Clustering,
            "Client URLs of this member to advertise to the cluster and to clients, comma-separated.")
            { Set = Into.Urls((o, v) => o with { AdvertiseClient = v.Urls }) },
        new("discovery", FlagKind.String, "", FlagGroup.Clustering,
            "URL of the v2 discovery service used to bootstrap the cluster.")
            { Set = Into.Cluster((o, v) => o with { DiscoveryUrl = v.Text }) },
        new("discovery-fallback", FlagKind.Choice, ReleaseDefaults.Auto, FlagGroup.Clustering,
            "Action when discovery finds that the cluster is full: exit or proxy. auto means proxy with "
            + "--emulated-version 3.5, and exit otherwise.")
            { Choices = [ReleaseDefaults.Auto, "proxy", "exit"], Set = Into.Cluster((o, v) => o with { DiscoveryFallback = v.Text }) },
        new("discovery-proxy", FlagKind.String, "", FlagGroup.Clustering,
            "HTTP proxy for connections to the discovery service.")
            { Set = Into.Cluster((o, v) => o with { DiscoveryProxy = v.Text }) },
        new("discovery-srv", FlagKind.String, "", FlagGroup.Clustering,
            "DNS domain whose SRV records list the members at bootstrap.")
            { Set = Into.Cluster((o, v) => o with { DiscoverySrv = v.Text }) },
        new("discovery-srv-name", FlagKind.String, "", FlagGroup.Clustering,
            "Suffix of the service name in the SRV records for --discovery-srv.")
            { Set = Into.Cluster((o, v) => o with { DiscoverySrvName = v.Text }) },
        V3Discovery("discovery-token", FlagKind.String, "",
            "Token that identifies the new cluster at the v3 discovery service (etcd 3.6).", "token",
            Into.Discovery((o, v) => o with { Token = v.Text })),
        V3Discovery("discovery-endpoints", FlagKind.WordList, "",
            "Endpoints of the v3 discovery service, comma-separated (etcd 3.6).", "endpoints",
            Into.Discovery((o, v) => o with { Endpoints = v.Text })),
        V3Discovery("discovery-dial-timeout", FlagKind.Duration, "2s",
            "Timeout for connecting to the v3 discovery service.", "dial-timeout",
            Into.Discovery((o, v) => o with { DialTimeout = v.Duration })),
        V3Discovery("discovery-request-timeout", FlagKind.Duration, "5s",
            "Timeout for a request to the v3 discovery service.", "request-timeout",
            Into.Discovery((o, v) => o with { RequestTimeout = v.Duration })),
        V3Discovery("discovery-keepalive-time", FlagKind.Duration, "2s",
            "Interval between keepalive pings to the v3 discovery service.", "keepalive-time",
            Into.Discovery((o, v) => o with { KeepAliveTime = v.Duration })),
        V3Discovery("discovery-keepalive-timeout", FlagKind.Duration, "6s",
            "Timeout for a keepalive ping to the v3 discovery service.", "keepalive-timeout",
            Into.Discovery((o, v) => o with { KeepAliveTimeout = v.Duration })),
        V3Discovery("discovery-insecure-transport", FlagKind.Bool, "true",
            "Connect to the v3 discovery service without TLS.", "secure.insecure-transport",
            Into.Discovery((o, v) => o with { InsecureTransport = v.IsTrue })),
        V3Discovery("discovery-insecure-skip-tls-verify", FlagKind.Bool, "false",
            "Do not verify the certificate of the v3 discovery service.", "secure.insecure-skip-tls-verify",
            Into.Discovery((o, v) => o with { InsecureSkipVerify = v.IsTrue })),
        V3Discovery("discovery-cert", FlagKind.String, "",
            "Client certificate file for the v3 discovery service.", "secure.cert",
            Into.Discovery((o, v) => o with { CertFile = v.Text })),
        V3Discovery("discovery-key", FlagKind.String, "", "Client key file for the v3 discovery service.", "secure.key",
            Into.Discovery((o, v) => o with { KeyFile = v.Text })),
        V3Discovery("discovery-cacert", FlagKind.String, "",
            "CA file for verifying the v3 discovery service.", "secure.cacert",
            Into.Discovery((o, v) => o with { CaFile = v.Text })),
        V3Discovery("discovery-user", FlagKind.String, "",
            "User for the v3 discovery service, as NAME or NAME:PASSWORD.", "auth.username",
            Into.Discovery((o, v) => o with { User = v.Text })),
        V3Discovery("discovery-password", FlagKind.String, "",
            "Password for the v3 discovery service.", "auth.password",
            Into.Discovery((o, v) => o with { Password = v.Text })),
        new("strict-reconfig-check", FlagKind.Bool, "true", FlagGroup.Clustering,
            "Reject membership changes that would cause a loss of quorum.")
            { Set = Into.Cluster((o, v) => o with { StrictReconfigCheck = v.IsTrue }) },
        new("pre-vote", FlagKind.Bool, "true", FlagGroup.Clustering,
            "Check that an election can be won before starting it, so that a rejoining member does not disrupt the "
            + "cluster.")
            { Set = Into.Raft((o, v) => o with { PreVote = v.IsTrue }) },
        new("max-learners", FlagKind.Int, "1", FlagGroup.Clustering, "Maximum number of learners in the cluster.")
            { Set = Into.Cluster((o, v) => o with { MaxLearners = v.Int }) },
        new("auto-promote-learners", FlagKind.Bool, "false", FlagGroup.Clustering,
            "While this member is the leader, promote learners to voters once they have caught up.")
            { Set = Into.Member((o, v) => o with { AutoPromoteLearners = v.IsTrue }) },
        new("auto-rejoin", FlagKind.Bool, "false", FlagGroup.Clustering,
            "Let a member that has lost its data rejoin automatically as a new learner. Set this on all members.")
            { Set = Into.Member((o, v) => o with { AutoRejoin = v.IsTrue }) },
        new("auto-join", FlagKind.Bool, "false", FlagGroup.Clustering,
            "Let new and removed members join as learners without `member add`. Implies --auto-rejoin and "
            + "--auto-promote-learners. Set it on all members, together with --peer-client-cert-auth.")
            { Set = Into.Member((o, v) => o with { AutoJoin = v.IsTrue }) },
        new("statefulset", FlagKind.String, "", FlagGroup.Clustering,
            "Name of the Kubernetes StatefulSet that runs this member. The leader removes surplus members when the "
            + "StatefulSet is scaled down, replaces outdated pods one at a time, and forbids another bootstrap "
            + "through the ConfigMap NAME-formed.")
            { Set = Into.Cluster((o, v) => o with { StatefulSet = v.Text }) },
        new("auto-compaction-retention", FlagKind.String, "0", FlagGroup.Clustering,
            "Amount of history that automatic compaction keeps (0 disables automatic compaction). In periodic mode, "
            + "this is a number of hours or a duration such as 5m. In revision mode, it is a number of revisions."),
        new("auto-compaction-mode", FlagKind.String, "periodic", FlagGroup.Clustering,
            "How --auto-compaction-retention is interpreted: periodic (a time) or revision (a number of revisions)."),
        new("auto-disarm-nospace", FlagKind.Bool, "true", FlagGroup.Clustering,
            "Defragment and clear the NOSPACE alarm once a compaction or a larger quota has made room.")
            { Set = Into.Member((o, v) => o with { AutoDisarmNoSpace = v.IsTrue }) },
        new("auto-compaction-size", FlagKind.UInt64, "auto", FlagGroup.Clustering,
            "With auto, a cluster that has a retention or is compacted regularly discards its oldest history when "
            + "it nears the quota. A number also compacts the older half of the history whenever more than this many "
            + "bytes of the database are in use, unless that would free little. 0 disables both.")
        {
            Unit = FlagUnit.Bytes,
            Choices = ["auto"],
            Set = Into.Member((o, v) =>
                o with { AutoCompactionBytes = long.CreateSaturating(v.Number), CompactsEarly = v.Text != "0" }),
        },
        new("enable-v2", FlagKind.Bool, "false", FlagGroup.Clustering, "Serve the v2 API.")
            { IsDeprecated = true, Set = Into.V2((o, v) => o with { Enable = v.IsTrue }) },
        new("experimental-enable-v2v3", FlagKind.String, "", FlagGroup.Clustering,
            "Serve v2 requests from the v3 keys under this prefix.")
            { MissingPart = "the v2 API over v3 keys", IsDeprecated = true },
        new("v2-deprecation", FlagKind.QuotedChoice, ReleaseDefaults.Auto, FlagGroup.Clustering,
            "Deprecation stage of the v2 store: not-yet, write-only, write-only-skip-check, write-only-drop-data or "
            + "gone. auto means not-yet with --emulated-version 3.5, and write-only otherwise.")
            { Choices = [ReleaseDefaults.Auto, "not-yet", "write-only", "write-only-skip-check", "write-only-drop-data", "gone"], Set = Into.V2((o, v) => o with { Deprecation = v.Text }) },
    ];

    private static FlagSpec V3Discovery(string name, FlagKind kind, string defaultText, string help, string key, SetOption set) =>
        new(name, kind, defaultText, FlagGroup.Clustering, help) { ConfigKey = "discovery-config." + key, Set = set };
}
