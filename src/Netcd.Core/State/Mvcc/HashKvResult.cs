using Netcd.Protocol.Errors;

namespace Netcd.Core.State.Mvcc;

/// <summary>The result of a HashKV request.</summary>
/// <param name="Error">The error if the revision is compacted or in the future.</param>
/// <param name="Hash">The CRC-32C of the history up to <paramref name="HashRevision"/>.</param>
/// <param name="CompactRevision">The last compaction before that revision, or -1 if there was none.</param>
/// <param name="HashRevision">The revision up to which the history was hashed.</param>
/// <param name="CurrentRevision">The store revision at the time of the request.</param>
internal readonly record struct HashKvResult(EtcdError Error, uint Hash, long CompactRevision, long HashRevision, long CurrentRevision)
{
    /// <summary>The hash without the empty record of a bumped revision, or null if there is no such record.</summary>
    internal uint? WithoutEmptyRecord { get; init; }
}
