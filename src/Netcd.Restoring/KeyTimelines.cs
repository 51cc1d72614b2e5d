using Google.Protobuf;
using Netcd.Protocol.Mvcc;

namespace Netcd.Restoring;

/// <summary>The versions of many keys, with their times. Only the keys and the revisions are held in memory.</summary>
internal sealed class KeyTimelines : IDisposable
{
    private readonly ValueSpool _spool = new();
    private readonly Dictionary<ByteString, List<Stored>> _keys = [];

    public IEnumerable<ByteString> Keys => _keys.Keys;

    /// <summary>The times of the revisions, as far as they are known.</summary>
    public Dictionary<long, DateTimeOffset> Times { get; } = [];

    /// <summary>The oldest revision whose state is known, or 0 if all are.</summary>
    public long CompactedAt { get; set; }

    /// <summary>Adds a version, unless it is known. A deletion has the version 0.</summary>
    /// <exception cref="IOException">The temporary file cannot be written.</exception>
    public void Add(KeyValue pair, DateTimeOffset? time = null)
    {
        List<Stored> versions = _keys.TryGetValue(pair.Key, out List<Stored>? known) ? known : _keys[pair.Key] = [];
        int before = versions.FindLastIndex(version => version.Revision <= pair.ModRevision);
        if (before < 0 || versions[before].Revision < pair.ModRevision)
        {
            byte[] bytes = pair.ToByteArray();
            versions.Insert(before + 1, new(pair.ModRevision, _spool.Add(bytes), bytes.Length, pair.Version == 0));
        }

        if (time is { } at)
        {
            Times[pair.ModRevision] = at;
        }
    }

    /// <summary>Forgets all versions, because the next ones do not continue them.</summary>
    public void Clear() => _keys.Clear();

    public DateTimeOffset? TimeOf(long revision) => Times.TryGetValue(revision, out DateTimeOffset at) ? at : null;

    /// <summary>Returns the revisions at which a key was written or deleted, oldest first.</summary>
    public IEnumerable<long> RevisionsOf(ByteString key) => VersionsOf(key).Select(static version => version.Revision);

    /// <summary>Returns the revisions at which a key was deleted, oldest first.</summary>
    public IEnumerable<long> DeletionsOf(ByteString key) =>
        VersionsOf(key).Where(static version => version.IsDeletion).Select(static version => version.Revision);

    public bool HasChangedAfter(ByteString key, long revision) =>
        VersionsOf(key) is [.., var last] && last.Revision > revision;

    /// <summary>Returns a key at a revision, by default the newest, or null if it did not exist.</summary>
    public KeyValue? At(ByteString key, long revision = long.MaxValue) =>
        NewestFirst(key, revision).FirstOrDefault() is { Version: > 0 } pair ? pair : null;

    /// <summary>Returns the versions and deletions of a key up to a revision.</summary>
    public IEnumerable<KeyValue> NewestFirst(ByteString key, long until = long.MaxValue)
    {
        List<Stored> versions = VersionsOf(key);
        for (int i = versions.FindLastIndex(version => version.Revision <= until); i >= 0; i--)
        {
            yield return KeyValue.Parser.ParseFrom(_spool.Read(versions[i].Offset, versions[i].Length));
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _spool.Dispose();

    private List<Stored> VersionsOf(ByteString key) => _keys.GetValueOrDefault(key) ?? [];

    private readonly record struct Stored(long Revision, long Offset, int Length, bool IsDeletion);
}
