using System.Text.Json;
using Netcd.Diagnosis.Answers;

namespace Netcd.WebConsole.Answers;

/// <summary>One page of an export.</summary>
/// <param name="Revision">The revision that was read. Later pages must request the same one.</param>
/// <param name="Keys">The keys in key order.</param>
/// <param name="Next">The key after which the next page starts, or null if this is the last page.</param>
/// <param name="IsLocal">Whether the keys come from one member's local data.</param>
internal sealed record ExportAnswer(long Revision, IReadOnlyList<ExportedKey> Keys, byte[]? Next, bool IsLocal)
    : IAnswer
{
    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) =>
        json.Put("revision", Revision).Put("keys", Keys).Put("next", Next).Put("isLocal", IsLocal);
}

/// <summary>A key in an export.</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">Its value.</param>
/// <param name="ModRevision">The revision of its last change.</param>
/// <param name="Lease">The hexadecimal ID of its lease, or null if it has none.</param>
internal sealed record ExportedKey(byte[] Key, byte[] Value, long ModRevision, string? Lease) : IAnswer
{
    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) =>
        json.Put("key", Key).Put("value", Value).Put("modRevision", ModRevision).Put("lease", Lease);
}
