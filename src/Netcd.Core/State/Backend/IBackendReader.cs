namespace Netcd.Core.State.Backend;

/// <summary>
/// Reads the small buckets (all but <c>key</c>) at startup, before the apply loop runs. Afterward, the owner of each
/// bucket serves it from memory.
/// </summary>
internal interface IBackendReader
{
    /// <summary>Returns a copy of a key's value, or null if the key does not exist.</summary>
    byte[]? Get(BucketId bucket, ReadOnlySpan<byte> key);

    /// <summary>Visits a bucket in key order.</summary>
    void ForEach(BucketId bucket, BackendVisitor visit);
}
