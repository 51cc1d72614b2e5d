using Netcd.Primitives;

namespace Netcd.Etcd.Init;

/// <summary>The files of a member that people read and change. Pure.</summary>
internal static class MemberTexts
{
    /// <summary>Marks a configuration that had a revocation list from its first start.</summary>
    public const string RevocationComment = "`etcd init --revoke` maintains this list.";

    /// <summary>Its configuration, as netcd and etcd from 3.4 on read it.</summary>
    /// <param name="member">The member.</param>
    /// <param name="place">Where its files will be.</param>
    /// <param name="members">All members of the cluster, it included.</param>
    /// <param name="token">Tells the cluster from others.</param>
    /// <param name="joins">Whether the cluster is there already.</param>
    public static string Configuration(PlannedMember member, Installation place, IEnumerable<PlannedMember> members, string token, bool joins) =>
        $"""
        # Configuration of the etcd member {member.Name}: etcd --config-file {place.ConfigDir}/{Installation.ConfigFile}
        # You can change any setting unless a comment says otherwise. Restart the member afterward.
        # Most flags in `etcd --help` can be keys here. With this file, flags and ETCD_ variables are ignored.

        name: {Yaml(member.Name)}

        # Use a dedicated directory on a fast local disk that only the member can read.
        data-dir: {Yaml(place.DataDir)}

        # Where the member listens for clients, and the URL that it advertises to them.
        listen-client-urls: {Yaml(member.ListenClientUrls)}
        advertise-client-urls: {Yaml(member.ClientUrl)}

        # Clients need a certificate from the CA in ca.crt. After `etcdctl auth enable`, its common name is their user.
        # Renewed files take effect without a restart.
        client-transport-security:
          cert-file: {Yaml(place.ConfigDir + "/server.crt")}
          key-file: {Yaml(place.ConfigDir + "/server.key")}
          trusted-ca-file: {Yaml(place.ConfigDir + "/ca.crt")}
          client-cert-auth: true
          # {RevocationComment} It is merged in, so that a crl-file of your own takes precedence.
          <<:
            crl-file: {Yaml($"{place.ConfigDir}/{RevocationFiles.FileName}")}

        # Peers have their own CA, so that a client cannot impersonate a member.
        listen-peer-urls: {Yaml(member.ListenPeerUrl)}
        peer-transport-security:
          cert-file: {Yaml(place.ConfigDir + "/peer.crt")}
          key-file: {Yaml(place.ConfigDir + "/peer.key")}
          trusted-ca-file: {Yaml(place.ConfigDir + "/peer-ca.crt")}
          client-cert-auth: true

        # These apply only while the data directory is empty. Later, change the cluster with `etcdctl member`.
        initial-advertise-peer-urls: {Yaml(member.PeerUrl)}
        initial-cluster: {Yaml(string.Join(',', members.Select(static m => $"{m.Name}={m.PeerUrl}")))}
        initial-cluster-token: {Yaml(token)}
        initial-cluster-state: {(joins ? "existing" : "new")}

        # Old values of keys are kept for an hour, for watches that reconnect.
        auto-compaction-mode: periodic
        auto-compaction-retention: "1h"

        # Writes are rejected once the database reaches this size (8 GiB). A larger one slows backups and new members.
        quota-backend-bytes: 8589934592

        # Old values are compacted early if they would otherwise fill the quota.
        auto-compaction-size: auto

        """ + Backup(place);

    /// <summary>Its systemd unit, which packages install too.</summary>
    public static string Unit(Installation place) =>
        $"""
        # Settings of the server are in {place.ConfigDir}/{Installation.ConfigFile}.
        [Unit]
        Description=%N, distributed key-value store
        Wants=network-online.target
        After=network-online.target
        # Without its volume, the member would start with no data.
        RequiresMountsFor={Systemd(place.DataDir)}
        # Never stop restarting.
        StartLimitIntervalSec=0

        [Service]
        # The service is ready once it serves clients. Members of a new cluster wait for each other, without a timeout.
        Type=notify
        TimeoutStartSec=infinity
        ExecStart={Systemd(place.Program)} --config-file {Systemd($"{place.ConfigDir}/{Installation.ConfigFile}")}
        User={place.User}
        Restart=on-failure
        RestartSec=1s
        LimitNOFILE=65536
        OOMScoreAdjust=-500

        # Deny everything that the server does not need.
        CapabilityBoundingSet=
        LockPersonality=yes
        NoNewPrivileges=yes
        PrivateDevices=yes
        PrivateTmp=yes
        ProtectClock=yes
        ProtectControlGroups=yes
        ProtectHome={(IsBelowHome(place) ? "no" : "yes")}
        ProtectHostname=yes
        ProtectKernelLogs=yes
        ProtectKernelModules=yes
        ProtectKernelTunables=yes
        ProtectProc=invisible
        ProtectSystem=strict
        RestrictAddressFamilies=AF_INET AF_INET6 AF_UNIX AF_NETLINK
        RestrictNamespaces=yes
        RestrictRealtime=yes
        RestrictSUIDSGID=yes
        SystemCallArchitectures=native
        SystemCallErrorNumber=EPERM
        SystemCallFilter=@system-service
        UMask=0077
        {Storage(place)}{BackupStorage(place)}

        [Install]
        WantedBy=multi-user.target

        """;

    /// <summary>What a shell needs to know so that <c>etcdctl</c> finds the cluster.</summary>
    /// <param name="folder">Where the certificate is, absolute.</param>
    /// <param name="client">Whose it is.</param>
    /// <param name="members">Members to talk to.</param>
    public static string ClientEnvironment(string folder, string client, IEnumerable<PlannedMember> members) =>
        $"""
        # etcdctl with the certificate of {client}: . {ShellText.Quote(folder + "/etcdctl.env")}
        {Endpoints(members)}
        export ETCDCTL_CACERT={ShellText.Quote(folder + "/ca.crt")}
        export ETCDCTL_CERT={ShellText.Quote(folder + "/client.crt")}
        export ETCDCTL_KEY={ShellText.Quote(folder + "/client.key")}

        """;

    /// <summary>The lines of a client's environment that list the members. Later runs read and replace them.</summary>
    public static string Endpoints(IEnumerable<PlannedMember> members) =>
        $"# Members: {string.Join(' ', members.Select(static m => m.Name))}\n"
        + $"export ETCDCTL_ENDPOINTS={ShellText.Quote(string.Join(',', members.Select(static m => m.ClientUrl)))}";

    private static string Backup(Installation place) => !place.HasBackupKey ? "" :
        $"""

        # Every change is backed up. A directory must also be in ReadWritePaths= of the systemd unit.
        backup-to: {Yaml(place.BackupTo)}
        backup-key-file: {Yaml($"{place.ConfigDir}/{BackupFiles.KeyFile}")}

        """;

    // With the dash, a missing directory fails only the backup, and not the start.
    private static string BackupStorage(Installation place) =>
        place.BackupTo.StartsWith('/') ? $"\nReadWritePaths={Systemd("-" + place.BackupTo)}" : "";

    // systemd makes its own state directory; another one must be there.
    private static string Storage(Installation place) => place.DataDir == Installation.StateDirectory
        ? "StateDirectory=etcd\nStateDirectoryMode=0700"
        : $"ReadWritePaths={Systemd(place.IsInPlace ? place.ConfigDir : place.DataDir)}";

    private static bool IsBelowHome(Installation place) =>
        ((string[])[place.ConfigDir, place.DataDir, place.Program, place.BackupTo]).Any(static path => path.StartsWith("/home/", StringComparison.Ordinal) || path.StartsWith("/root/", StringComparison.Ordinal));

    private static string Systemd(string path) => path.Replace("%", "%%") is var word && word.Any(char.IsWhiteSpace) ? $"\"{word}\"" : word;

    /// <summary>Returns a string as a YAML scalar.</summary>
    public static string Yaml(string text) => text.All(static c => char.IsAsciiLetterOrDigit(c) || "/._-=,:[]".Contains(c)) && !text.All(static c => char.IsAsciiDigit(c) || c is '.' or '_' or '-')
        && text.ToLowerInvariant() is not ("true" or "false" or "yes" or "no" or "on" or "off" or "null" or "y" or "n")
        ? text
        : $"'{text.Replace("'", "''")}'";
}
