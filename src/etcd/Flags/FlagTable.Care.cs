namespace Netcd.Etcd.Flags;

// Flags that etcd does not have: backups, audit log, limits on clients.
internal static partial class FlagTable
{
    private static FlagSpec[] Backup() =>
    [
        new("backup-to", FlagKind.String, "", FlagGroup.Backup,
            "Location for continuous backups: a directory or s3://BUCKET/PREFIX. Restore them with etcdutl restore.")
            { Set = Into.Backup((o, v) => o with { Location = v.Text }) },
        new("backup-key-file", FlagKind.String, "", FlagGroup.Backup,
            "File with the key that encrypts backups. Generate a key with: openssl rand -base64 32.")
            { Set = Into.Backup((o, v) => o with { KeyFile = v.Text }) },
        new("backup-interval", FlagKind.Duration, "5s", FlagGroup.Backup,
            "Interval between uploads of changes to the backup. If all members are lost, changes since the last upload "
            + "are lost.")
            { Set = Into.BackupSchedule((o, v) => o with { Interval = v.Duration }) },
        new("backup-full-interval", FlagKind.Duration, "24h0m0s", FlagGroup.Backup,
            "Interval between full copies of the database in the backup.")
            { Set = Into.BackupSchedule((o, v) => o with { FullInterval = v.Duration }) },
        new("backup-proof-interval", FlagKind.Duration, "24h0m0s", FlagGroup.Backup,
            "Interval between proofs, in which a member restores the backup and compares it with its data (0 disables "
            + "them).")
            { Set = Into.BackupSchedule((o, v) => o with { ProofInterval = v.Duration }) },
        new("backup-keep", FlagKind.Duration, "168h0m0s", FlagGroup.Backup,
            "Retention period of the backup. You can restore to any point in time within this period.")
            { Set = Into.BackupSchedule((o, v) => o with { Keep = v.Duration }), SetsOnlyIfGiven = true },
        new("backup-keep-weekly", FlagKind.UInt, "4", FlagGroup.Backup,
            "Number of weeks for which the backup keeps one full copy per week.")
            { Set = Into.BackupSchedule((o, v) => o with { KeepWeekly = v.Int }), SetsOnlyIfGiven = true },
    ];

    private static FlagSpec[] Audit() =>
    [
        new("audit-log-path", FlagKind.String, "", FlagGroup.Audit,
            "Path of the audit log, which records the user, address, keys, revision and outcome of requests as JSON "
            + "lines.")
            { Set = Into.Audit((o, v) => o with { Path = v.Text }) },
        new("audit-log-requests", FlagKind.WordSetList, "admin,denied,writes", FlagGroup.Audit,
            "Kinds of requests to record in the audit log, comma-separated: admin, denied, reads, writes.")
            { Set = Into.Audit((o, v) => o with { Requests = v.Words }) },
        new("audit-log-skip-prefixes", FlagKind.WordList, "", FlagGroup.Audit,
            "Key prefixes whose reads and writes are omitted from the audit log, comma-separated.")
            { Set = Into.Audit((o, v) => o with { SkipPrefixes = v.Words }) },
        new("audit-log-skip-users", FlagKind.WordList, "", FlagGroup.Audit,
            "Users whose reads and writes are omitted from the audit log, comma-separated.")
            { Set = Into.Audit((o, v) => o with { SkipUsers = v.Words }) },
        new("audit-log-values", FlagKind.Bool, "false", FlagGroup.Audit, "Include written values in the audit log.")
            { Set = Into.Audit((o, v) => o with { IncludesValues = v.IsTrue }) },
        new("audit-log-maxsize", FlagKind.UInt, "100", FlagGroup.Audit,
            "Size in megabytes at which the audit log is rotated.")
        {
            Unit = FlagUnit.Megabytes,
            Set = Into.Audit((o, v) => o with { Rotation = o.Rotation with { MaxSizeMegabytes = v.Int } }),
        },
        new("audit-log-maxbackup", FlagKind.UInt, "10", FlagGroup.Audit,
            "Number of rotated audit logs to keep (0 keeps all).")
            { Set = Into.Audit((o, v) => o with { Rotation = o.Rotation with { MaxBackups = v.Int } }) },
    ];

    private static FlagSpec[] Overload() =>
    [
        new("fair-scheduling", FlagKind.Bool, "true", FlagGroup.Overload,
            "Share an overloaded member fairly among users, connections and key prefixes, slow maintenance down while "
            + "requests wait, and expire leases in bulk. Set to false to serve requests in the order of their arrival. "
            + "The limits on memory always apply.")
            { Set = Into.Member((o, v) => o with { FairScheduling = v.IsTrue }) },
        new("quota-file", FlagKind.String, "", FlagGroup.Overload,
            "Path to a file that limits the size, number of keys and write rate of key prefixes, and the write rate "
            + "and leases of users. Changes take effect without a restart.")
            { Set = Into.Limits((o, v) => o with { QuotaFile = v.Text }) },
        new("max-user-rate", FlagKind.UInt, "0", FlagGroup.Overload,
            "Maximum requests per second for each user (0 is unlimited). A large request counts as one extra request "
            + "for every 4 KiB transferred and for every 100 keys in its range.")
            { Set = Into.Limits((o, v) => o with { MaxUserRate = v.Int }) },
        new("max-connection-rate", FlagKind.UInt, "0", FlagGroup.Overload,
            "Maximum requests per second for each connection (0 is unlimited). A large request counts as one extra "
            + "request for every 4 KiB transferred and for every 100 keys in its range.")
            { Set = Into.Limits((o, v) => o with { MaxConnectionRate = v.Int }) },
        new("max-inflight-bytes", FlagKind.UInt64, "0", FlagGroup.Overload,
            "Maximum total bytes of requests and large range responses in progress (0 is unlimited). Further requests "
            + "are rejected.")
            { Unit = FlagUnit.Bytes, Set = Into.Limits((o, v) => o with { MaxInflightBytes = long.CreateSaturating(v.Number) }) },
        new("max-concurrent-scans", FlagKind.UInt, "0", FlagGroup.Overload,
            "Maximum number of concurrent scans (0 is unlimited). Further scans wait. A scan is a range request with "
            + "no limit or a limit above 256 keys.")
            { Set = Into.Member((o, v) => o with { MaxConcurrentScans = v.Int }) },
    ];
}
