namespace Netcd.Etcd.Flags;

internal static partial class FlagTable
{
    private const string ClientKeys = "client-transport-security.";
    private const string PeerKeys = "peer-transport-security.";

    private static FlagSpec[] Security() =>
    [
        Tls("cert-file", FlagKind.String, "TLS certificate file for the client port.", ClientKeys + "cert-file",
            Into.ClientTls((o, v) => o with { CertFile = v.Text })),
        Tls("key-file", FlagKind.String, "TLS key file for the client port.", ClientKeys + "key-file",
            Into.ClientTls((o, v) => o with { KeyFile = v.Text })),
        Tls("client-cert-auth", FlagKind.Bool,
            "Require clients to present a certificate signed by --trusted-ca-file.", ClientKeys + "client-cert-auth",
            Into.ClientTls((o, v) => o with { ClientCertAuth = v.IsTrue })),
        Tls("client-cert-file", FlagKind.String,
            "Certificate file that the server presents when it acts as a client.", ClientKeys + "client-cert-file",
            Into.ClientTls((o, v) => o with { ClientCertFile = v.Text })),
        Tls("client-key-file", FlagKind.String, "Key file for --client-cert-file.", ClientKeys + "client-key-file",
            Into.ClientTls((o, v) => o with { ClientKeyFile = v.Text })),
        Tls("client-crl-file", FlagKind.String, "Certificate revocation list file for client certificates.",
            ClientKeys + "crl-file", Into.ClientTls((o, v) => o with { CrlFile = v.Text })),
        Tls("client-cert-allowed-cn", FlagKind.WordList,
            "Common names allowed in client certificates, comma-separated. etcd has this setting only in its "
            + "configuration file.",
            ClientKeys + "allowed-cn",
            Into.ClientTls((o, v) => o with { AllowedCommonNames = v.Text })),
        Tls("client-cert-allowed-hostname", FlagKind.WordList,
            "Host names allowed in client certificates, comma-separated.", ClientKeys + "allowed-hostname",
            Into.ClientTls((o, v) => o with { AllowedHostNames = v.Text })),
        Tls("trusted-ca-file", FlagKind.String,
            "CA file for verifying client certificates.", ClientKeys + "trusted-ca-file",
            Into.ClientTls((o, v) => o with { TrustedCaFile = v.Text })),
        Tls("auto-tls", FlagKind.Bool,
            "Generate a self-signed certificate for the client port.", ClientKeys + "auto-tls",
            Into.ClientTls((o, v) => o with { AutoTls = v.IsTrue })),
        Tls("peer-cert-file", FlagKind.String, "TLS certificate file for the peer port.", PeerKeys + "cert-file",
            Into.PeerTls((o, v) => o with { CertFile = v.Text })),
        Tls("peer-key-file", FlagKind.String, "TLS key file for the peer port.", PeerKeys + "key-file",
            Into.PeerTls((o, v) => o with { KeyFile = v.Text })),
        Tls("peer-client-cert-auth", FlagKind.Bool,
            "Require peers to present a certificate signed by --peer-trusted-ca-file.", PeerKeys + "client-cert-auth",
            Into.PeerTls((o, v) => o with { ClientCertAuth = v.IsTrue })),
        Tls("peer-client-cert-file", FlagKind.String,
            "Certificate file that this member presents when it connects to peers.", PeerKeys + "client-cert-file",
            Into.PeerTls((o, v) => o with { ClientCertFile = v.Text })),
        Tls("peer-client-key-file", FlagKind.String,
            "Key file for --peer-client-cert-file.", PeerKeys + "client-key-file",
            Into.PeerTls((o, v) => o with { ClientKeyFile = v.Text })),
        Tls("peer-trusted-ca-file", FlagKind.String,
            "CA file for verifying peer certificates.", PeerKeys + "trusted-ca-file",
            Into.PeerTls((o, v) => o with { TrustedCaFile = v.Text })),
        Tls("peer-cert-allowed-cn", FlagKind.WordList,
            "Common names allowed in peer certificates, comma-separated.", PeerKeys + "allowed-cn",
            Into.PeerTls((o, v) => o with { AllowedCommonNames = v.Text })),
        Tls("peer-cert-allowed-hostname", FlagKind.WordList,
            "Host names allowed in peer certificates, comma-separated.", PeerKeys + "allowed-hostname",
            Into.PeerTls((o, v) => o with { AllowedHostNames = v.Text })),
        Tls("peer-auto-tls", FlagKind.Bool,
            "Generate a self-signed certificate for the peer port.", PeerKeys + "auto-tls",
            Into.PeerTls((o, v) => o with { AutoTls = v.IsTrue })),
        Tls("peer-crl-file", FlagKind.String, "Certificate revocation list file for peer certificates.",
            PeerKeys + "crl-file", Into.PeerTls((o, v) => o with { CrlFile = v.Text })),
        Tls("peer-skip-client-san-verification", FlagKind.Bool,
            "Do not check the subject alternative names in a connecting peer's certificate against its address.",
            PeerKeys + "skip-client-san-verification",
            Into.PeerTls((o, v) => o with { SkipClientSanVerification = v.IsTrue })),
        Tls("experimental-peer-skip-client-san-verification", FlagKind.Bool, "", "")
            with { AliasOf = "peer-skip-client-san-verification" },
        new("self-signed-cert-validity", FlagKind.UInt, "1", FlagGroup.Security,
            "Validity in years of the certificates that --auto-tls and --peer-auto-tls generate.")
            { Set = Into.Tls((o, v) => o with { SelfSignedCertValidityYears = v.ULong }) },
        new("cipher-suites", FlagKind.WordList, "", FlagGroup.Security,
            "Allowed TLS cipher suites, comma-separated, using Go's names.")
            { Set = Into.Tls((o, v) => o with { CipherSuites = v.Text }) },
        new("tls-min-version", FlagKind.String, "TLS1.2", FlagGroup.Security, "Minimum TLS version: TLS1.2 or TLS1.3.")
            { Set = Into.Tls((o, v) => o with { MinVersion = v.Text }) },
        new("tls-max-version", FlagKind.String, "", FlagGroup.Security,
            "Maximum TLS version: TLS1.2 or TLS1.3. An empty value allows the newest version.")
            { Set = Into.Tls((o, v) => o with { MaxVersion = v.Text }) },
        new("cors", FlagKind.Origins, "", FlagGroup.Security,
            "Origins of other websites whose pages may send requests, as comma-separated URLs (* allows all).")
            { Set = Into.Http((o, v) => o with { Cors = v.Words }) },
        new("host-whitelist", FlagKind.WordSet, "", FlagGroup.Security,
            "Host names allowed in HTTP requests without TLS, comma-separated (* allows all). By default, programs may "
            + "use any name, and browsers an IP address, localhost, or the machine's or an advertised name.")
            { Set = Into.Http((o, v) => o with { HostWhitelist = [.. v.Words.Where(static w => w.Length > 0)] }) },
    ];

    private static FlagSpec[] Auth() =>
    [
        new("auth-token", FlagKind.String, "simple", FlagGroup.Auth,
            "Type of authentication token: simple, or jwt followed by its options.")
            { Set = Into.Auth((o, v) => o with { Token = v.Text }) },
        new("bcrypt-cost", FlagKind.UInt, "10", FlagGroup.Auth, "bcrypt cost for password hashes, from 4 to 31.")
            { Set = Into.Auth((o, v) => o with { BcryptCost = v.ULong }) },
        new("auth-token-ttl", FlagKind.UInt, "300", FlagGroup.Auth,
            "Time in seconds after which an unused simple token expires.")
            { Unit = FlagUnit.Seconds, Set = Into.Auth((o, v) => o with { TokenTtl = v.Seconds }) },
    ];

    private static FlagSpec Tls(string name, FlagKind kind, string help, string key, SetOption? set = null) =>
        new(name, kind, kind == FlagKind.Bool ? "false" : "", FlagGroup.Security, help) { ConfigKey = key, Set = set };
}
