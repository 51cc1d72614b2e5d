using System.ComponentModel;
using System.Runtime.CompilerServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Netcd.Client.Kv;

namespace Netcd.Client;

// Typed values. The metadata comes from System.Text.Json's source generator, so trimming and native AOT work.
public static partial class EtcdClientExtensions
{
    /// <summary>Reads a key and deserializes its value as JSON.</summary>
    /// <param name="etcd">The client.</param>
    /// <param name="key">The key.</param>
    /// <param name="type">The metadata of the value, from a source-generated <c>JsonSerializerContext</c>.</param>
    /// <param name="options">How to read.</param>
    /// <param name="cancellation">Cancels the call.</param>
    /// <returns>The entry, or null if the key does not exist.</returns>
    /// <exception cref="EtcdException">The call failed.</exception>
    /// <exception cref="InvalidDataException">The value is not valid JSON for the type.</exception>
    public static async Task<EtcdEntry<T>?> GetJsonAsync<T>(
        this IEtcdClient etcd,
        EtcdBytes key,
        JsonTypeInfo<T> type,
        ReadOptions options = default,
        CancellationToken cancellation = default) =>
        await etcd.GetAsync(key, options, cancellation).ConfigureAwait(false) is { } entry ? Read(entry, type) : null;

    /// <summary>Reads a range in key order, as of one revision, and deserializes each value as JSON.</summary>
    /// <param name="etcd">The client.</param>
    /// <param name="range">The keys, for example <c>EtcdKeys.Prefix("jobs/")</c>.</param>
    /// <param name="type">The metadata of the values, from a source-generated <c>JsonSerializerContext</c>.</param>
    /// <param name="options">How to read.</param>
    /// <param name="cancellation">Cancels the enumeration.</param>
    /// <exception cref="EtcdException">A call failed.</exception>
    /// <exception cref="InvalidDataException">A value is not valid JSON for the type.</exception>
    public static async IAsyncEnumerable<EtcdEntry<T>> ListJsonAsync<T>(
        this IEtcdClient etcd,
        KeyRange range,
        JsonTypeInfo<T> type,
        ReadOptions options = default,
        [EnumeratorCancellation] CancellationToken cancellation = default)
    {
        await foreach (EtcdEntry entry in etcd.ListAsync(range, options, cancellation).ConfigureAwait(false))
        {
            yield return Read(entry, type);
        }
    }

    /// <summary>Stores a value as JSON.</summary>
    /// <param name="etcd">The client.</param>
    /// <param name="key">The key.</param>
    /// <param name="value">The value.</param>
    /// <param name="type">The metadata of the value, from a source-generated <c>JsonSerializerContext</c>.</param>
    /// <param name="options">The lease or time to live of the key.</param>
    /// <param name="cancellation">Cancels the call. The write may still take effect.</param>
    /// <returns>The revision of the write.</returns>
    /// <exception cref="EtcdException">The call failed.</exception>
    public static Task<long> PutJsonAsync<T>(
        this IEtcdClient etcd,
        EtcdBytes key,
        T value,
        JsonTypeInfo<T> type,
        PutOptions options = default,
        CancellationToken cancellation = default) =>
        etcd.PutAsync(key, EtcdBytes.FromJson(value, type), options, cancellation);

    /// <summary>Stores a value as JSON if the key has not changed since it was read. The key keeps its lease.</summary>
    /// <param name="etcd">The client.</param>
    /// <param name="key">The key.</param>
    /// <param name="value">The value.</param>
    /// <param name="type">The metadata of the value, from a source-generated <c>JsonSerializerContext</c>.</param>
    /// <param name="ifRevision">The revision of the entry that was read, or 0 if the key must not exist.</param>
    /// <param name="cancellation">Cancels the call. The write may still take effect.</param>
    /// <returns>Whether the value was stored.</returns>
    /// <exception cref="EtcdException">The call failed.</exception>
    public static Task<bool> TryPutJsonAsync<T>(
        this IEtcdClient etcd,
        EtcdBytes key,
        T value,
        JsonTypeInfo<T> type,
        long ifRevision,
        CancellationToken cancellation = default) =>
        etcd.TryPutAsync(key, EtcdBytes.FromJson(value, type), ifRevision, cancellation);

    /// <summary>Keeps an up-to-date copy of a range in memory, with each value deserialized as JSON.</summary>
    /// <param name="etcd">The client.</param>
    /// <param name="range">The keys, for example <c>EtcdKeys.Prefix("products/")</c>.</param>
    /// <param name="type">The metadata of the values, from a source-generated <c>JsonSerializerContext</c>.</param>
    /// <param name="cancellation">Cancels the initial read. Dispose the mirror to stop it later.</param>
    /// <exception cref="EtcdException">The initial read failed.</exception>
    public static Task<EtcdMirror<T>> MirrorJsonAsync<T>(
        this IEtcdClient etcd, KeyRange range, JsonTypeInfo<T> type, CancellationToken cancellation = default) =>
        etcd.MirrorAsync(range, entry => entry.Value.ReadJson(type), cancellation);

    /// <inheritdoc cref="EtcdKeys.StringIsOneKey"/>
    [Obsolete(EtcdKeys.StringIsOneKey), EditorBrowsable(EditorBrowsableState.Never)]
    public static IAsyncEnumerable<EtcdEntry<T>> ListJsonAsync<T>(
        this IEtcdClient etcd,
        string key,
        JsonTypeInfo<T> type,
        ReadOptions options = default,
        CancellationToken cancellation = default) => etcd.ListJsonAsync(KeyRange.One(key), type, options, cancellation);

    /// <inheritdoc cref="EtcdKeys.StringIsOneKey"/>
    [Obsolete(EtcdKeys.StringIsOneKey), EditorBrowsable(EditorBrowsableState.Never)]
    public static Task<EtcdMirror<T>> MirrorJsonAsync<T>(
        this IEtcdClient etcd, string key, JsonTypeInfo<T> type, CancellationToken cancellation = default) =>
        etcd.MirrorJsonAsync(KeyRange.One(key), type, cancellation);

    private static EtcdEntry<T> Read<T>(EtcdEntry entry, JsonTypeInfo<T> type)
    {
        try
        {
            return new(entry.Key, entry.Value.ReadJson(type), entry.Revision);
        }
        catch (JsonException e)
        {
            throw new InvalidDataException($"The value of \"{entry.Key}\" cannot be read: {e.Message}", e);
        }
    }
}
