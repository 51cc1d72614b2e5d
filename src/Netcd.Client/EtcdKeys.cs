using Netcd.Client.Kv;

namespace Netcd.Client;

/// <summary>
/// Creates key ranges for reads, watches, deletions and permissions. A string or byte array converts implicitly to the
/// range of that one key.
/// </summary>
public static class EtcdKeys
{
    // Each call that reads a range has a string overload with this warning. The conversion itself cannot carry it,
    // because deleting or watching one key by its name is common and correct.

    /// <summary>Obsolete, because a string selects one key although it is usually meant as a prefix.</summary>
    internal const string StringIsOneKey =
        "A string selects one key. Use EtcdKeys.Prefix for all keys that start with it, or EtcdKeys.One.";

    /// <summary>The range of all keys.</summary>
    public static KeyRange All => KeyRange.All;

    /// <summary>Returns the range that contains only this key.</summary>
    public static KeyRange One(EtcdBytes key) => KeyRange.One(key);

    /// <summary>
    /// Returns the range of keys that start with a prefix. An empty prefix selects all keys, but only a client with a
    /// namespace deletes them. Otherwise, deleting all keys takes <see cref="All"/>.
    /// </summary>
    public static KeyRange Prefix(EtcdBytes prefix) => KeyRange.Prefix(prefix);

    /// <summary>
    /// Returns the range of this key and all later ones in byte order. An empty key selects all keys.
    /// </summary>
    public static KeyRange From(EtcdBytes key) => KeyRange.From(key);

    /// <summary>
    /// Returns the range from <paramref name="start"/> up to, but not including, <paramref name="end"/>.
    /// </summary>
    public static KeyRange Between(EtcdBytes start, EtcdBytes end) => KeyRange.Between(start, end);
}
