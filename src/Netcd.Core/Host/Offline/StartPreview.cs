using Netcd.Core.Bootstrap;
using Netcd.Core.Bootstrap.Legacy;
using Netcd.Core.Membership;
using Netcd.Core.State.Backend;
using Netcd.Protocol.Codec;
using Netcd.Storage;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Storage.Wal;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Host.Offline;

/// <summary>A dry run of a start, which inspects and decides without taking a lock.</summary>
internal sealed class StartPreview
{
    private const int Attempts = 3;

    private readonly ReadOnlyDisk _disk;
    private readonly MemberOptions _options;

    /// <inheritdoc cref="StartInspection.Run()"/>
    public StartPreview(MemberOptions options, IDisk disk, TimeProvider clock)
    {
        (_options, _disk) = (options, new ReadOnlyDisk(disk));
        IsInUse = disk.List(options.WalPath).Any(name => disk.IsLocked($"{options.WalPath}/{name}"));
        var inspection = new StartInspection(options, _disk, clock, NullLog.Instance);
        int attempt = 0;
        do
        {
            // A record that a running member is writing looks like damage.
            Facts = inspection.Run(IsInUse ? AssumeCurrentDatabase : ReadWholeDatabase);
            Plan = StartGuards.Decide(Facts);
        }
        while (IsInUse && Plan.Cause is not null && ++attempt < Attempts);

        if (Plan.Kind == StartKind.DiscardUnused
            && StartGuards.Decide(Facts with { Log = null, Database = StoredDatabase.Blank }) is var next
            && next.Kind == StartKind.Refuse)
        {
            Plan = next;
        }
        else if (Plan.Kind == StartKind.ImportLegacy)
        {
            bool holdsKeys = new LegacyDirectory(_disk, options.DataDirectory, NullLog.Instance).Load().View.HoldsKeys;
            Plan = Plan with { Release = new ReleaseChoice(options) { HoldsV2Keys = holdsKeys }.ForNewCluster };
        }

        if (Facts.Log is { } log && Plan.Kind != StartKind.Refuse)
        {
            ulong commit = Math.Max(log.Wal.Content.State.Commit, Facts.Database.AppliedIndex);
            Members = new LogConfiguration(log.ConfState, [.. log.Entries.Where(entry => entry.Index <= commit)]);
            IsRemoved = Members.HasLeft(log.Owner.NodeId) || log.Membership.IsRemoved(log.Owner.NodeId);
            ClusterVersion = new ReleaseCheck(log.Membership, log.Entries, commit).Highest;
            IsOfEtcd = log.Wal.Content.State.Term > StoredBootstrap.Term && Facts.DatabaseDamage is null
                && !BoltDatabase.IsBlank(_disk, options.DatabasePath)
                && !BoltDatabase.IsOfNetcd(_disk, options.DatabasePath);
        }
    }

    public StartFacts Facts { get; }

    public StartPlan Plan { get; }

    /// <summary>Whether a member is running on the files. Its database was then assumed to be intact.</summary>
    public bool IsInUse { get; }

    /// <summary>Whether another program than netcd wrote the database last.</summary>
    public bool IsOfEtcd { get; }

    /// <summary>Whether the member would stop as soon as it has replayed its own removal.</summary>
    public bool IsRemoved { get; }

    public LogConfiguration? Members { get; }

    public EtcdVersion? ClusterVersion { get; }

    /// <summary>Whether authentication is enabled, or null if the database was not read.</summary>
    public bool? HasAuthentication { get; private set; }

    public bool HasAlarm { get; private set; }

    /// <summary>Damage in keys that a start may not read, because it has a saved key index.</summary>
    public string? LatentDamage { get; private set; }

    /// <summary>Runs the guards of a new cluster, assuming that its other initial members are running.</summary>
    /// <returns>Whether the member starts only on that assumption.</returns>
    /// <exception cref="BootstrapException">A guard has objected.</exception>
    public bool CheckNewCluster(FormedCluster cluster, IEarlierBackups backups, TimeProvider clock)
    {
        var check = new NewClusterCheck(_options, cluster, new AbsentPeers(), clock, NullLog.Instance, default)
        {
            Backups = backups,
            AssumesPeers = true,
        };
        StartGuards.RunAsync(check).GetAwaiter().GetResult();
        return check.IsLate;
    }

    /// <summary>Returns whether authentication is enabled, even if a member is running, or null if unknown.</summary>
    public bool? FindAuthentication()
    {
        bool? found = HasAuthentication;
        try
        {
            if (IsInUse)
            {
                StoredDatabase.Read(_disk, _options.DatabasePath, NullLog.Instance, null, it => found = HasUsers(it));
            }
        }
        catch (Exception e) when (e is IOException or InvalidDatabaseException or InvalidDataException)
        {
            // The member has reused a page meanwhile.
            return found;
        }

        return found;
    }

    private static bool HasUsers(BoltReader reader) => reader.Get(BucketId.Auth, "authEnabled"u8) is [1];

    private StoredDatabase AssumeCurrentDatabase()
    {
        try
        {
            var marks = WalReader.ValidSnapshotMarks(_disk, _options.WalPath, NullLog.Instance);
            ulong newest = marks.Select(static mark => mark.Index).DefaultIfEmpty().Max();
            return StoredDatabase.Blank with { AppliedIndex = newest, NamesRelease = true };
        }
        catch (WalException)
        {
            // The inspection reads the WAL next, and reports this.
            return StoredDatabase.Blank;
        }
    }

    /// <summary>A real start finds damaged records only when it loads them, and then decides again.</summary>
    private StoredDatabase ReadWholeDatabase() =>
        StoredDatabase.Read(_disk, _options.DatabasePath, NullLog.Instance, MemberFiles.ChecksumPath(_options), Scan);

    private void Scan(BoltReader reader)
    {
        HasAuthentication = HasUsers(reader);
        reader.ForEach(BucketId.Alarm, (_, _) => HasAlarm = true);
        foreach (BucketId bucket in Enum.GetValues<BucketId>())
        {
            try
            {
                reader.ForEach(bucket, (_, value) => bucket != BucketId.Key || KeyValueView.TryParse(value, out var _)
                    ? true
                    : throw new InvalidDataException($"{_options.DatabasePath} has a malformed key-value pair"));
            }
            catch (InvalidDatabaseException e)
                when (bucket == BucketId.Key && _disk.FileExists(MemberFiles.KeyIndexPath(_options)))
            {
                LatentDamage = e.Message;
            }
        }
    }
}
