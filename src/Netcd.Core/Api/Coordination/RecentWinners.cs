namespace Netcd.Core.Api.Coordination;

/// <summary>
/// Remembers the create revisions of keys that have won at this member. No call withdraws such a key, so a holder can
/// repeat its call without a write, as in etcd. A forgotten key costs only that write. Thread-safe.
/// </summary>
internal sealed class RecentWinners
{
    private readonly long[] _revisions = new long[1024];

    public void Add(long revision) => Volatile.Write(ref _revisions[revision % _revisions.Length], revision);

    public bool Contains(long revision) => Volatile.Read(ref _revisions[revision % _revisions.Length]) == revision;
}
