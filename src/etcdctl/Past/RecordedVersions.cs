using Netcd.Backup.Restoring;
using Netcd.Protocol.Mvcc;

namespace Netcd.Etcdctl.Past;

/// <summary>Collects the changes of selected keys from a backup.</summary>
internal sealed class RecordedVersions(KeySelection selection, KeyVersions versions) : IChangeSink
{
    /// <summary>The position from which the changes follow each other without a gap.</summary>
    public long Start { get; private set; }

    public bool Wants(ReadOnlySpan<byte> key) => selection.Contains(key);

    public void Begin(long reached, long compactedAt) => Start = versions.End;

    public void Add(KeyValue pair, DateTimeOffset? time) => versions.Add(pair);

    /// <summary>Returns the last deletion of each key, with the deleted value if that is known.</summary>
    public IEnumerable<(Event Deletion, KeyVersion Value)> Deletions()
    {
        foreach (var last in versions.LastOfEachKey(v => IsKnown(v) && v.IsDeletion, v => IsKnown(v) && !v.IsDeletion))
        {
            if (last.First is { } deletion)
            {
                KeyValue? value = last.Second?.Position < deletion.Position ? versions.Load(last.Second.Value) : null;
                yield return (new() { Kv = versions.Load(deletion), PrevKv = value }, last.Second.GetValueOrDefault());
            }
        }
    }

    private bool IsKnown(KeyVersion version) => version.Position >= Start;
}
