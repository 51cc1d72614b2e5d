namespace Netcd.Core.State.Backend;

/// <summary>
/// Writes to the backend. All writes of one entry become durable atomically with that entry's consistent index. Apply
/// loop only.
/// </summary>
internal interface IBackendWriter
{
    /// <summary>Sets a key. The spans are copied.</summary>
    void Put(BucketId bucket, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value);

    /// <summary>Deletes a key. Deleting a missing key has no effect.</summary>
    void Delete(BucketId bucket, ReadOnlySpan<byte> key);
}
