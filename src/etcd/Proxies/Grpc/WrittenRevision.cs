namespace Netcd.Etcd.Proxies.Grpc;

/// <summary>
/// The newest revision that was written through the proxy. A progress notification should cover it, although the watch
/// may be at another member than the write. Thread-safe.
/// </summary>
internal sealed class WrittenRevision
{
    private long _value;

    public long Value => Volatile.Read(ref _value);

    public void Raise(long revision)
    {
        for (long known = Value; known < revision; known = Value)
        {
            Interlocked.CompareExchange(ref _value, revision, known);
        }
    }

    /// <summary>Forgets a revision that the watches do not reach, for example because of a restore.</summary>
    public void Forget(long revision) => Interlocked.CompareExchange(ref _value, 0, revision);
}
