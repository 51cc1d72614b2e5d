using System.ComponentModel;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Google.Protobuf;

namespace Netcd.Client;

/// <summary>
/// An immutable key or value. Strings and byte arrays convert to it implicitly, and strings are encoded as UTF-8.
/// </summary>
[TypeConverter(typeof(EtcdBytesConverter))]
public readonly struct EtcdBytes : IEquatable<EtcdBytes>
{
    private readonly ByteString? _bytes;

    /// <summary>Wraps a <see cref="ByteString"/> without copying it.</summary>
    public EtcdBytes(ByteString bytes) => _bytes = bytes;

    /// <summary>The bytes, which are empty for the default value.</summary>
    public ByteString Bytes => _bytes ?? ByteString.Empty;

    /// <summary>The number of bytes.</summary>
    public int Length => Bytes.Length;

    /// <summary>Encodes a string as UTF-8.</summary>
    public static implicit operator EtcdBytes(string text) => new(ByteString.CopyFromUtf8(text));

    /// <summary>Copies an array.</summary>
    public static implicit operator EtcdBytes(byte[] bytes) => new(ByteString.CopyFrom(bytes));

    /// <summary>Copies a block of memory.</summary>
    public static implicit operator EtcdBytes(ReadOnlyMemory<byte> bytes) => new(ByteString.CopyFrom(bytes.Span));

    /// <summary>Wraps a <see cref="ByteString"/> without copying it.</summary>
    public static implicit operator EtcdBytes(ByteString bytes) => new(bytes);

    /// <summary>Returns the bytes without copying them.</summary>
    public static implicit operator ByteString(EtcdBytes bytes) => bytes.Bytes;

    /// <summary>Decodes the bytes as UTF-8, like <see cref="ToString"/>.</summary>
    public static implicit operator string(EtcdBytes bytes) => bytes.ToString();

    /// <summary>Copies the bytes to a new array.</summary>
    public static explicit operator byte[](EtcdBytes bytes) => bytes.Bytes.ToByteArray();

    /// <summary>Returns whether the bytes are equal.</summary>
    public static bool operator ==(EtcdBytes left, EtcdBytes right) => left.Equals(right);

    /// <summary>Returns whether the bytes differ.</summary>
    public static bool operator !=(EtcdBytes left, EtcdBytes right) => !left.Equals(right);

    /// <summary>Returns whether the bytes are the UTF-8 form of the string.</summary>
    public static bool operator ==(EtcdBytes left, string? right) => right is not null && left.Equals(right);

    /// <summary>Returns whether the bytes differ from the UTF-8 form of the string.</summary>
    public static bool operator !=(EtcdBytes left, string? right) => !(left == right);

    /// <summary>Returns whether the bytes are the UTF-8 form of the string.</summary>
    public static bool operator ==(string? left, EtcdBytes right) => right == left;

    /// <summary>Returns whether the bytes differ from the UTF-8 form of the string.</summary>
    public static bool operator !=(string? left, EtcdBytes right) => !(right == left);

    /// <summary>Returns whether the bytes are the UTF-8 form of the string, or both are null.</summary>
    public static bool operator ==(EtcdBytes? left, string? right) =>
        left is { } bytes ? bytes == right : right is null;

    /// <summary>Returns whether the bytes differ from the UTF-8 form of the string, or only one is null.</summary>
    public static bool operator !=(EtcdBytes? left, string? right) => !(left == right);

    /// <summary>Returns whether the bytes are the UTF-8 form of the string, or both are null.</summary>
    public static bool operator ==(string? left, EtcdBytes? right) => right == left;

    /// <summary>Returns whether the bytes differ from the UTF-8 form of the string, or only one is null.</summary>
    public static bool operator !=(string? left, EtcdBytes? right) => !(right == left);

    /// <summary>Returns whether <paramref name="left"/> is not null and has the same bytes.</summary>
    public static bool operator ==(EtcdBytes? left, EtcdBytes right) => left is { } bytes && bytes.Equals(right);

    /// <summary>Returns whether <paramref name="left"/> is null or has different bytes.</summary>
    public static bool operator !=(EtcdBytes? left, EtcdBytes right) => !(left == right);

    /// <summary>Returns whether <paramref name="right"/> is not null and has the same bytes.</summary>
    public static bool operator ==(EtcdBytes left, EtcdBytes? right) => right == left;

    /// <summary>Returns whether <paramref name="right"/> is null or has different bytes.</summary>
    public static bool operator !=(EtcdBytes left, EtcdBytes? right) => !(right == left);

    /// <summary>Serializes a value as JSON, for use in transactions and other calls that take bytes.</summary>
    /// <param name="value">The value.</param>
    /// <param name="type">Its metadata, from a source-generated <c>JsonSerializerContext</c>.</param>
    public static EtcdBytes FromJson<T>(T value, JsonTypeInfo<T> type) =>
        new(UnsafeByteOperations.UnsafeWrap(JsonSerializer.SerializeToUtf8Bytes(value, type)));

    /// <summary>Deserializes the bytes as JSON. A leading byte order mark is ignored.</summary>
    /// <param name="type">The metadata of the result, from a source-generated <c>JsonSerializerContext</c>.</param>
    /// <exception cref="JsonException">
    /// The bytes are not valid JSON for the type, or are the JSON value null.
    /// </exception>
    public T ReadJson<T>(JsonTypeInfo<T> type)
    {
        ReadOnlySpan<byte> json = Bytes.Span;
        ReadOnlySpan<byte> mark = Encoding.UTF8.Preamble;
        try
        {
            return JsonSerializer.Deserialize(json.StartsWith(mark) ? json[mark.Length..] : json, type)
                ?? throw new JsonException("The JSON value is null.");
        }
        catch (JsonException e) when (e.InnerException is JsonException)
        {
            // The reader's message quotes the rest of the document, which may contain secrets.
            string message = $"The JSON is invalid at line {e.LineNumber + 1}, byte {e.BytePositionInLine + 1}.";
            throw new JsonException(message, e.Path, e.LineNumber, e.BytePositionInLine);
        }
    }

    /// <summary>Returns these bytes followed by <paramref name="suffix"/>.</summary>
    public EtcdBytes Append(EtcdBytes suffix)
    {
        if (suffix.Length == 0)
        {
            return this;
        }

        byte[] joined = new byte[Length + suffix.Length];
        Bytes.Span.CopyTo(joined);
        suffix.Bytes.Span.CopyTo(joined.AsSpan(Length));
        return new(UnsafeByteOperations.UnsafeWrap(joined));
    }

    /// <inheritdoc/>
    public bool Equals(EtcdBytes other) => Bytes.Span.SequenceEqual(other.Bytes.Span);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => obj is EtcdBytes other && Equals(other);

    /// <inheritdoc/>
    public override int GetHashCode() => Bytes.GetHashCode();

    /// <summary>Decodes the bytes as UTF-8. Invalid sequences become U+FFFD.</summary>
    public override string ToString() => Encoding.UTF8.GetString(Bytes.Span);
}
