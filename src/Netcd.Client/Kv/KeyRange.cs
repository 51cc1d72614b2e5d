using Google.Protobuf;

namespace Netcd.Client.Kv;

/// <summary>A range of keys. A string or byte array converts implicitly to the range of that one key.</summary>
/// <param name="Start">The first key of the range.</param>
/// <param name="End">
/// The exclusive end of the range. Empty selects only <paramref name="Start"/>, and a single zero byte means no end.
/// </param>
public readonly record struct KeyRange(EtcdBytes Start, EtcdBytes End)
{
    private static readonly EtcdBytes Zero = new(ByteString.CopyFrom(0));

    /// <summary>Equal to <see cref="Zero"/>, but another instance, which a request that contains it keeps.</summary>
    private static readonly EtcdBytes EmptyStart = new(ByteString.CopyFrom(0));

    /// <summary>The range of all keys.</summary>
    public static KeyRange All => new(Zero, Zero);

    /// <summary>Converts a key to the range that contains only that key.</summary>
    public static implicit operator KeyRange(string key) => One(key);

    /// <summary>Converts a key to the range that contains only that key.</summary>
    public static implicit operator KeyRange(byte[] key) => One(key);

    /// <summary>Converts a key to the range that contains only that key.</summary>
    public static implicit operator KeyRange(EtcdBytes key) => One(key);

    /// <summary>Returns the range that contains only this key.</summary>
    public static KeyRange One(EtcdBytes key) => new(key, default);

    /// <summary>Returns the range of keys that start with a prefix. An empty prefix selects all keys.</summary>
    public static KeyRange Prefix(EtcdBytes prefix) =>
        prefix.Length == 0 ? From(prefix) : new(prefix, PrefixEnd(prefix));

    /// <summary>
    /// Returns the range of this key and all later ones in byte order. An empty key selects all keys.
    /// </summary>
    public static KeyRange From(EtcdBytes key) => new(key.Length == 0 ? EmptyStart : key, Zero);

    /// <summary>
    /// Returns the range from <paramref name="start"/> up to, but not including, <paramref name="end"/>.
    /// </summary>
    public static KeyRange Between(EtcdBytes start, EtcdBytes end) => new(start, end);

    /// <summary>
    /// Returns the first key after all keys with this prefix, or a single zero byte if there is none.
    /// </summary>
    public static EtcdBytes PrefixEnd(EtcdBytes prefix)
    {
        byte[] end = prefix.Bytes.ToByteArray();
        for (int i = end.Length - 1; i >= 0; i--)
        {
            if (end[i] < byte.MaxValue)
            {
                end[i]++;
                return end.AsMemory(0, i + 1).ToArray();
            }
        }

        return Zero;
    }

    /// <summary>Returns whether a range with this start selects all keys only because its prefix was empty.</summary>
    internal static bool IsFromEmptyPrefix(ByteString start) => ReferenceEquals(start, EmptyStart.Bytes);
}
