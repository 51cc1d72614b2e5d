using System.Text.Json;
using Netcd.Diagnosis.Answers;

namespace Netcd.WebConsole.Answers;

/// <summary>What a key was.</summary>
/// <param name="CompactedAt">Revisions before this one are gone; 0: none are, or it is not known.</param>
/// <param name="Changes">The newest first.</param>
/// <param name="IsComplete">Whether these are all changes that are left.</param>
internal sealed record HistoryAnswer(long CompactedAt, IReadOnlyList<ChangeAnswer> Changes, bool IsComplete) : IAnswer
{
    /// <summary>Whether this comes from one member's local data because the cluster has no quorum.</summary>
    public bool IsLocal { get; init; }

    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json
        .Put("compactedAt", CompactedAt)
        .Put("changes", Changes)
        .Put("isComplete", IsComplete)
        .Put("isLocal", IsLocal);
}

/// <summary>One change of a key.</summary>
/// <param name="Revision">Its revision.</param>
/// <param name="Kind"><c>put</c> or <c>delete</c>.</param>
/// <param name="Value">The value; null: it was deleted.</param>
/// <param name="Version">Number of changes since the key was created; 0: it was deleted.</param>
/// <param name="Lease">Lease of the key, hexadecimal; null: none.</param>
internal sealed record ChangeAnswer(long Revision, string Kind, byte[]? Value, long Version, string? Lease) : IAnswer
{
    /// <summary>About when, in Unix milliseconds; null: not told by this server.</summary>
    public long? At { get; init; }

    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json.Put("revision", Revision).Put("kind", Kind).Put("value", Value).Put("version", Version).Put("lease", Lease).Put("at", At);
}

/// <summary>Keys that are gone and can be brought back.</summary>
/// <param name="CompactedAt">Revisions before this one are gone; 0: none are, or it is not known.</param>
/// <param name="Keys">The latest deletion first.</param>
/// <param name="IsComplete">Whether these are all that are left.</param>
internal sealed record DeletedKeysAnswer(long CompactedAt, IReadOnlyList<DeletedKey> Keys, bool IsComplete) : IAnswer
{
    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json.Put("compactedAt", CompactedAt).Put("keys", Keys).Put("isComplete", IsComplete);
}

/// <summary>A key that is gone.</summary>
/// <param name="Key">The key.</param>
/// <param name="DeletedAt">Revision of the deletion.</param>
/// <param name="LastValue">What it was; null: compacted away.</param>
internal sealed record DeletedKey(byte[] Key, long DeletedAt, byte[]? LastValue) : IAnswer
{
    /// <summary>About when it was deleted, in Unix milliseconds; null: not told by this server.</summary>
    public long? At { get; init; }

    /// <summary>The hexadecimal ID of the lease that it had, or null.</summary>
    public string? Lease { get; init; }

    /// <summary>The number of requested keys that its revision deleted, including those that exist again.</summary>
    public long DeletionSize { get; init; }

    /// <summary>Whether Kubernetes would delete the restored object again.</summary>
    public bool IsTerminating { get; init; }

    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json.Put("key", Key).Put("deletedAt", DeletedAt)
        .Put("lastValue", LastValue).Put("at", At).Put("isTerminating", IsTerminating)
        .Put("lease", Lease).Put("deletionSize", DeletionSize);
}

/// <summary>A change as it happens.</summary>
/// <param name="Revision">Its revision.</param>
/// <param name="Kind"><c>put</c> or <c>delete</c>.</param>
/// <param name="Key">The key.</param>
/// <param name="Value">The value; null: it was deleted.</param>
/// <param name="Previous">The value before; null: there was none, or it is compacted away.</param>
/// <param name="Lease">Lease of the key, hexadecimal; null: none.</param>
internal sealed record WatchEventAnswer(long Revision, string Kind, byte[] Key, byte[]? Value, byte[]? Previous, string? Lease) : IAnswer
{
    /// <summary>The approximate time of the change in Unix milliseconds, or null if it is unknown.</summary>
    public long? At { get; init; }

    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json.Put("revision", Revision).Put("kind", Kind).Put("key", Key)
        .Put("value", Value).Put("previous", Previous).Put("lease", Lease).Put("at", At);
}

/// <summary>A watch that cannot begin where it was asked to.</summary>
/// <param name="CompactedAt">Oldest revision that can be watched.</param>
internal sealed record CompactedAnswer(long CompactedAt) : IAnswer
{
    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json.Put("compactedAt", CompactedAt);
}
