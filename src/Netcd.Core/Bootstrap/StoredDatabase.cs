using System.Text;
using Netcd.Core.Membership;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Membership;
using Netcd.Protocol.Codec;
using Netcd.Storage;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Bootstrap;

/// <summary>What the database file of a member says before anybody opens it for writing.</summary>
/// <param name="AppliedIndex">Index of the last entry whose effects it holds; 0 when it holds none.</param>
/// <param name="HoldsKeys">Whether there is any revision in it.</param>
/// <param name="Membership">The cluster as of that entry. One that was restored from a snapshot has the version of the cluster that the snapshot was taken from.</param>
/// <param name="NamesRelease">Whether it says which release it is for, as from 3.6 on; after a downgrade to 3.5 until a snapshot is behind that.</param>
internal sealed record StoredDatabase(ulong AppliedIndex, bool HoldsKeys, MembershipView Membership, bool NamesRelease)
{
    private static readonly EtcdVersion FirstThatIsComplete = EtcdVersion.Cluster(3, 6);

    /// <summary>A database that holds nothing.</summary>
    public static StoredDatabase Blank { get; } = new(0, false, MembershipView.Empty, false);

    /// <summary>The version that its member emulated while the cluster version was 3.0, or null.</summary>
    public EtcdRelease? Emulated { get; private init; }

    /// <summary>The term of the last applied entry, or 0 if the file does not reliably record it.</summary>
    public ulong AppliedTerm { get; init; }

    /// <summary>The key that was changed last, or null if there is none or its page is damaged.</summary>
    public byte[]? NewestKey { get; init; }

    /// <summary>Whether nothing that a client was promised can be in it.</summary>
    public bool IsBlank => AppliedIndex == 0 && !HoldsKeys;

    /// <summary>
    /// Whether it tells everything that a .snap file does, so that a member can do without one: until 3.5 keys of the v2 API are in those files alone.
    /// </summary>
    public bool IsComplete => NamesRelease || Membership.ClusterVersion >= FirstThatIsComplete;

    /// <summary>Reads a file and changes nothing, whether it is there or not.</summary>
    /// <exception cref="DatabaseLockedException">Another process has it open.</exception>
    /// <exception cref="InvalidDatabaseException">It is no sound database.</exception>
    public static StoredDatabase Read(
        IDisk disk, string path, ILog log, string? checksumPath = null, Action<BoltReader>? examine = null)
    {
        if (BoltDatabase.IsBlank(disk, path))
        {
            return Blank;
        }

        var options = new BoltOptions
        {
            ReadOnly = true,
            Checksums = checksumPath is not null,
            ChecksumPath = checksumPath,
            FlatBucket = BucketNames.Of(BucketId.Key).ToArray(),
        };
        using BoltDatabase database = BoltDatabase.Open(disk, path, options, log);
        using ReadTransaction read = database.BeginRead();
        var reader = new BoltReader(read);
        examine?.Invoke(reader);
        return new StoredDatabase(
            reader.Number(BucketNames.ConsistentIndex),
            HoldsKeysIn(reader),
            MembershipReader.FromBackend(reader),
            reader.Get(BucketId.Meta, BucketNames.StorageVersion) is { Length: > 0 })
        {
            AppliedTerm = TermIn(reader),
            NewestKey = NewestKeyIn(reader),
            Emulated = EmulatedIn(reader),
        };
    }

    /// <summary>Returns the term of the last applied entry, or 0 if it is not known.</summary>
    /// <remarks>
    /// etcd 3.4 does not know that record. It can inherit one with a snapshot, and then keeps it unchanged while it
    /// applies entries. No such member can have written a database that is for a later version, or that is from before
    /// the first leader has set a cluster version.
    /// </remarks>
    public static ulong TermIn(BoltReader reader)
    {
        EtcdVersion? version = MembershipReader.FromBackend(reader).ClusterVersion;
        version = version == EtcdVersion.MinCluster ? EmulatedIn(reader)?.Line ?? version : version;
        return version is null || version >= EtcdRelease.V35.Line ? reader.Number(BucketNames.Term) : 0;
    }

    private static EtcdRelease? EmulatedIn(BoltReader reader) =>
        EtcdRelease.Parse(Encoding.UTF8.GetString(reader.Get(BucketId.Meta, MembershipPaths.EmulatedVersionKey) ?? []));

    private static byte[]? NewestKeyIn(BoltReader reader)
    {
        try
        {
            return reader.Last(BucketId.Key) is { } last && KeyValueView.TryParse(last.Value, out KeyValueView pair)
                ? pair.Key.ToArray()
                : null;
        }
        catch (InvalidDatabaseException)
        {
            return null;
        }
    }

    private static bool HoldsKeysIn(BoltReader reader)
    {
        bool holdsKeys = false;
        try
        {
            reader.ForEach(BucketId.Key, (_, _) => !(holdsKeys = true));
            return holdsKeys;
        }
        catch (InvalidDatabaseException e) when (e.DamagedPage is not null)
        {
            // An empty bucket has no page of its own. A saved key index may let the member start despite this one.
            return true;
        }
    }
}
