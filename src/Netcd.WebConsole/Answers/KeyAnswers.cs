using System.Text.Json;
using Netcd.Diagnosis.Answers;

namespace Netcd.WebConsole.Answers;

/// <summary>One level of the tree of keys.</summary>
/// <param name="Revision">The revision that was read.</param>
/// <param name="Total">Number of keys below the prefix, all levels together.</param>
/// <param name="Entries">In the order of their keys.</param>
/// <param name="Next">Where the next page begins; null: this was the last one.</param>
internal sealed record LevelAnswer(long Revision, long Total, IReadOnlyList<LevelEntry> Entries, byte[]? Next) : IAnswer
{
    /// <summary>Whether this comes from one member's local data because the cluster has no quorum.</summary>
    public bool IsLocal { get; init; }

    /// <summary>False if entries were left out that no further page will list.</summary>
    public bool IsComplete { get; init; } = true;

    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json
        .Put("revision", Revision)
        .Put("isComplete", IsComplete)
        .Put("total", Total)
        .Put("entries", Entries)
        .Put("next", Next)
        .Put("isLocal", IsLocal);
}

/// <summary>A key, or all keys that go on behind a separator.</summary>
/// <param name="Name">What it adds to the prefix, as text.</param>
/// <param name="Key">The key, or the beginning of the keys.</param>
/// <param name="IsPrefix">Whether it stands for several keys.</param>
internal sealed record LevelEntry(string Name, byte[] Key, bool IsPrefix) : IAnswer
{
    /// <summary>Number of keys behind a prefix.</summary>
    public long? Count { get; init; }

    /// <summary>Revision of the last change of a key.</summary>
    public long? ModRevision { get; init; }

    /// <summary>Number of changes since the key was created.</summary>
    public long? Version { get; init; }

    /// <summary>Lease of a key, hexadecimal.</summary>
    public string? Lease { get; init; }

    /// <summary>The length of a key's value, or null if it was not read.</summary>
    public long? Size { get; init; }

    /// <summary>The first bytes of a key's value, or null if it was not read.</summary>
    public byte[]? ValueStart { get; init; }

    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json
        .Put("name", Name)
        .Put("key", Key)
        .Put("isPrefix", IsPrefix)
        .Put("count", Count)
        .Put("modRevision", ModRevision)
        .Put("version", Version)
        .Put("lease", Lease)
        .Put("size", Size)
        .Put("valueStart", ValueStart);
}

/// <summary>Part of a search.</summary>
/// <param name="Matches">Keys that hold the text.</param>
/// <param name="Scanned">Keys looked at by this call.</param>
/// <param name="Next">Where the search goes on; null: it is over.</param>
internal sealed record SearchAnswer(IReadOnlyList<Match> Matches, long Scanned, byte[]? Next) : IAnswer
{
    /// <summary>Whether this comes from one member's local data because the cluster has no quorum.</summary>
    public bool IsLocal { get; init; }

    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) =>
        json.Put("matches", Matches).Put("scanned", Scanned).Put("next", Next).Put("isLocal", IsLocal);
}

/// <summary>A key that was found.</summary>
/// <param name="Key">The key.</param>
/// <param name="ModRevision">Revision of its last change.</param>
internal sealed record Match(byte[] Key, long ModRevision) : IAnswer
{
    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json.Put("key", Key).Put("modRevision", ModRevision);
}

/// <summary>A key with its value.</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">The value.</param>
/// <param name="CreateRevision">Revision that created it.</param>
/// <param name="ModRevision">Revision of this value.</param>
/// <param name="Version">Number of changes since it was created.</param>
internal sealed record KeyAnswer(byte[] Key, byte[] Value, long CreateRevision, long ModRevision, long Version) : IAnswer
{
    /// <summary>Its lease; null: none.</summary>
    public LeaseAnswer? Lease { get; init; }

    /// <summary>The value for people, when it is no text; null: its form is not known.</summary>
    public DecodedValue? Decoded { get; init; }

    /// <summary>About when it got this value, in Unix milliseconds; null: not told by this server.</summary>
    public long? ModifiedAt { get; init; }

    /// <summary>How many watches at the member that answers see this key; null: not told by this server.</summary>
    public long? IsWatched { get; init; }

    /// <summary>Whether this comes from one member's local data because the cluster has no quorum.</summary>
    public bool IsLocal { get; init; }

    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json
        .Put("key", Key)
        .Put("value", Value)
        .Put("createRevision", CreateRevision)
        .Put("modRevision", ModRevision)
        .Put("version", Version)
        .Put("lease", Lease)
        .Put("decoded", Decoded)
        .Put("modifiedAt", ModifiedAt)
        .Put("isWatched", IsWatched)
        .Put("isLocal", IsLocal);
}

/// <summary>A lease.</summary>
/// <param name="Id">Hexadecimal.</param>
/// <param name="Ttl">The seconds that each renewal grants, or null without a leader.</param>
/// <param name="Remaining">The seconds until it expires, or null without a leader.</param>
/// <param name="Keys">The number of its keys, or null if it is unknown.</param>
internal sealed record LeaseAnswer(string Id, long? Ttl, long? Remaining, long? Keys) : IAnswer
{
    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json.Put("id", Id).Put("ttl", Ttl).Put("remaining", Remaining).Put("keys", Keys);
}

/// <summary>A value that is no text, as text.</summary>
/// <param name="Type">The encoding, for example <c>kubernetes</c>.</param>
/// <param name="ApiVersion">For example <c>apps/v1</c>.</param>
/// <param name="Kind">For example <c>Deployment</c>.</param>
/// <param name="Text">YAML.</param>
internal sealed record DecodedValue(string Type, string ApiVersion, string Kind, string Text) : IAnswer
{
    /// <summary>Whether the data of a Secret was left out of the text.</summary>
    public bool IsMasked { get; init; }

    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json
        .Put("type", Type)
        .Put("apiVersion", ApiVersion)
        .Put("kind", Kind)
        .Put("text", Text)
        .Put("isMasked", IsMasked);
}

/// <summary>A write.</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">Its new value.</param>
/// <param name="IfRevision">Revision that the key must still have; 0: it must be missing; null: whatever is there.</param>
/// <param name="Lease">Lease to attach, hexadecimal; null: none.</param>
internal sealed record PutKeyRequest(byte[]? Key, byte[]? Value, long? IfRevision, string? Lease)
{
    /// <summary>Whether this recreates a deleted key, which had <see cref="Lease"/>.</summary>
    public bool IsRestore { get; init; }

    /// <summary>Reads it.</summary>
    /// <exception cref="InvalidOperationException">It is of another form.</exception>
    /// <exception cref="FormatException">It is of another form.</exception>
    public static PutKeyRequest Of(JsonElement json) => new(
        json.Find("key")?.GetBytesFromBase64(),
        json.Find("value")?.GetBytesFromBase64(),
        json.Find("ifRevision")?.GetInt64(),
        json.TextOf("lease"))
    {
        IsRestore = json.Find("isRestore")?.GetBoolean() ?? false,
    };
}

/// <summary>A write that was made.</summary>
/// <param name="Revision">Its revision.</param>
internal sealed record WrittenAnswer(long Revision) : IAnswer
{
    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json.Put("revision", Revision);
}

/// <summary>A deletion that was made.</summary>
/// <param name="Revision">Its revision.</param>
/// <param name="Deleted">Number of keys that were there.</param>
internal sealed record DeletedAnswer(long Revision, long Deleted) : IAnswer
{
    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json.Put("revision", Revision).Put("deleted", Deleted);
}

/// <summary>A write that was refused because the key is not as expected.</summary>
/// <param name="Error">What happened.</param>
/// <param name="Remedy">What to do.</param>
/// <param name="Code">Its kind, for programs.</param>
/// <param name="Current">What the key is now; null: it is gone.</param>
internal sealed record ConflictAnswer(string Error, string? Remedy, string Code, KeyAnswer? Current) : IAnswer
{
    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json.Put("error", Error).Put("remedy", Remedy).Put("code", Code).Put("current", Current);
}
