using Netcd.Core.State.Backend;

namespace Netcd.Core.State.Mvcc;

/// <summary>
/// One change of one key, as the watch hub receives it. The memory is immutable and may be kept and shared.
/// </summary>
/// <param name="Revision">The revision of the change.</param>
/// <param name="IsDelete">Whether the key was deleted.</param>
/// <param name="IsCreate">Whether a put created the key (version 1), so that there is no previous pair.</param>
/// <param name="Key">The key.</param>
/// <param name="KeyValue">
/// The encoded <c>mvccpb.KeyValue</c> for the event. For a put, these are the stored bytes. For a delete, only the key
/// and <c>mod_revision</c> are set.
/// </param>
internal readonly record struct KeyChange(
    Revision Revision,
    bool IsDelete,
    bool IsCreate,
    ReadOnlyMemory<byte> Key,
    ReadOnlyMemory<byte> KeyValue)
{
    /// <summary>The change that this one superseded, or <c>default</c> if that is not known.</summary>
    internal Revision Previous { get; init; }
}
