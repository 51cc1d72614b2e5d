namespace Netcd.Etcd.Flags;

// Flags that etcd does not have: backups, audit log, limits on clients.
internal static partial class FlagTable
{
    private static FlagSpec[] Backup() =>
    [
        new("backup-to", FlagKind.String, "", FlagGroup.Backup, "Folder or s3://BUCKET/PREFIX that gets full copies and every change, for etcdutl restore.")
            { Set = Into.Backup((o, v) => o with { Location = v.Text }) },
        new("backup-key-file", FlagKind.String, "", FlagGroup.Backup, "File with the key that encrypts them, made by: openssl rand -base64 32.")
            { Set = Into.Backup((o, v) => o with { KeyFile = v.Text }) },
        new("backup-interval", FlagKind.Duration, "5s", FlagGroup.Backup, "Time between two uploads of changes: what the loss of all members can cost.")
            { Set = Into.BackupSchedule((o, v) => o with { Interval = v.Duration }) },
        new("backup-full-interval", FlagKind.Duration, "24h0m0s", FlagGroup.Backup, "Time between two full copies.")
            { Set = Into.BackupSchedule((o, v) => o with { FullInterval = v.Duration }) },
        new("backup-keep", FlagKind.Duration, "168h0m0s", FlagGroup.Backup, "How far back every moment stays restorable.")
            { Set = Into.BackupSchedule((o, v) => o with { Keep = v.Duration }) },
        new("backup-keep-weekly", FlagKind.UInt, "4", FlagGroup.Backup, "For how many weeks one full copy a week stays.")
            { Set = Into.BackupSchedule((o, v) => o with { KeepWeekly = v.Int }) },
    ];

    private static FlagSpec[] Audit() =>
    [
        new("audit-log-path", FlagKind.String, "", FlagGroup.Audit, "File that gets a line of JSON for each request: user, address, keys, revision, outcome.")
            { Set = Into.Audit((o, v) => o with { Path = v.Text }) },
        new("audit-log-requests", FlagKind.WordSetList, "admin,denied,writes", FlagGroup.Audit, "What is kept, out of admin, denied, reads and writes.")
            { Set = Into.Audit((o, v) => o with { Requests = v.Words }) },
        new("audit-log-skip-prefixes", FlagKind.WordList, "", FlagGroup.Audit, "Key prefixes whose reads and writes are left out, comma-separated.")
            { Set = Into.Audit((o, v) => o with { SkipPrefixes = v.Words }) },
        new("audit-log-skip-users", FlagKind.WordList, "", FlagGroup.Audit, "Users whose reads and writes are left out, comma-separated.")
            { Set = Into.Audit((o, v) => o with { SkipUsers = v.Words }) },
        new("audit-log-values", FlagKind.Bool, "false", FlagGroup.Audit, "Keep written values too.")
            { Set = Into.Audit((o, v) => o with { IncludesValues = v.IsTrue }) },
        new("audit-log-maxsize", FlagKind.UInt, "100", FlagGroup.Audit, "Megabytes after which a new file begins.")
            { Set = Into.Audit((o, v) => o with { Rotation = o.Rotation with { MaxSizeMegabytes = v.Int } }) },
        new("audit-log-maxbackup", FlagKind.UInt, "10", FlagGroup.Audit, "Old files that stay, 0 for all.")
            { Set = Into.Audit((o, v) => o with { Rotation = o.Rotation with { MaxBackups = v.Int } }) },
    ];

    private static FlagSpec[] Overload() =>
    [
        new("max-user-rate", FlagKind.UInt, "0", FlagGroup.Overload, "Requests a second for each user; every 4 KiB or 100 keys count as one more. 0 for no limit.")
            { Set = Into.Limits((o, v) => o with { MaxUserRate = v.Int }) },
        new("max-connection-rate", FlagKind.UInt, "0", FlagGroup.Overload, "The same for each connection.")
            { Set = Into.Limits((o, v) => o with { MaxConnectionRate = v.Int }) },
        new("max-inflight-bytes", FlagKind.UInt64, "0", FlagGroup.Overload, "Bytes of requests and large ranges that are served at once; more are refused. 0 for no limit.")
            { Unit = FlagUnit.Bytes, Set = Into.Limits((o, v) => o with { MaxInflightBytes = long.CreateSaturating(v.Number) }) },
        new("max-concurrent-scans", FlagKind.UInt, "0", FlagGroup.Overload, "Ranges without a limit of at most 256 keys that are read at once; more wait. 0 for no limit.")
            { Set = Into.Member((o, v) => o with { MaxConcurrentScans = v.Int }) },
    ];
}
