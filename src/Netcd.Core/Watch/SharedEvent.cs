using Netcd.Core.Backend;
using Netcd.Core.Mvcc;
using Netcd.Primitives.Protobuf;

namespace Netcd.Core.Watch;

/// <summary>
/// One change, shared by all watchers of all streams. It refers to the key-value pair as the store encoded it. It is
/// immutable except for the previous pair, which is looked up by the first stream that needs it.
/// </summary>
internal sealed class SharedEvent(long revision, bool isDelete, bool isCreate, ReadOnlyMemory<byte> keyValue, ReadOnlyMemory<byte> key)
{
    private const int EventField = 11;
    private const int TypeField = 1;
    private const int KeyValueField = 2;
    private const int PreviousField = 3;

    private readonly Revision _previousChange;

    // Either the bytes of the previous pair, which are empty if there is none, or a StoredPair.
    private object? _previous;

    public SharedEvent(in KeyChange change)
        : this(change.Revision.Main, change.IsDelete, change.IsCreate, change.KeyValue, change.Key)
    {
        _previousChange = change.Previous;
    }

    /// <summary>Main revision of the change.</summary>
    public long Revision { get; } = revision;

    public bool IsDelete { get; } = isDelete;

    public ReadOnlyMemory<byte> Key { get; } = key;

    /// <summary>The encoded pair as the event carries it.</summary>
    public ReadOnlyMemory<byte> KeyValue { get; } = keyValue;

    /// <summary>The encoded size without a previous pair. Queue limits are based on this size.</summary>
    public int PlainBytes => EncodedBytes(withPrevious: false);

    private int PreviousBytes => _previous is byte[] copy ? copy.Length : (_previous as StoredPair)?.Length ?? 0;

    /// <summary>
    /// Looks up the previous pair once for all watchers. There is none if the key was created or its history is
    /// compacted.
    /// </summary>
    /// <param name="history">The store.</param>
    /// <param name="keepsCopy">False to keep only the size, and to read the pair again when it is written.</param>
    /// <returns>The size of the pair.</returns>
    public int FindPrevious(IRevisionHistory history, bool keepsCopy)
    {
        if (Volatile.Read(ref _previous) is null)
        {
            byte[] found = ReadPrevious(history) ?? [];
            object kept = keepsCopy || found.Length == 0 ? found : new StoredPair(history, found.Length);
            Interlocked.CompareExchange(ref _previous, kept, null);
        }

        return PreviousBytes;
    }

    /// <summary>Returns the encoded size of the event as a field of a response.</summary>
    public int EncodedBytes(bool withPrevious) => ProtoSize.Message(EventField, BodyBytes(withPrevious));

    /// <summary>
    /// Writes the event as a field of a response. A previous pair is written only if <see cref="FindPrevious"/> has
    /// found one.
    /// </summary>
    public void WriteTo(ref ProtoWriter writer, bool withPrevious)
    {
        writer.MessageStart(EventField, BodyBytes(withPrevious));
        writer.BoolField(TypeField, IsDelete);
        writer.Message(KeyValueField, KeyValue.Span);
        if (withPrevious)
        {
            byte[]? previous = _previous is StoredPair stored
                ? ReadPrevious(stored.History) ?? throw new WatchResponseLostException()
                : (byte[]?)_previous;
            writer.BytesField(PreviousField, previous);
        }
    }

    private int BodyBytes(bool withPrevious)
    {
        int bytes = (IsDelete ? 2 : 0) + ProtoSize.Message(KeyValueField, KeyValue.Length);
        return withPrevious ? bytes + ProtoSize.BytesField(PreviousField, PreviousBytes) : bytes;
    }

    // The previous pair is the one before the whole transaction, even if that changed the key twice.
    private byte[]? ReadPrevious(IRevisionHistory history) => isCreate ? null
        : _previousChange.Main > 0 && _previousChange.Main < Revision
            ? history.GetAt(Key.Span, Revision - 1, _previousChange)
            : history.GetAt(Key.Span, Revision - 1);

    private sealed record StoredPair(IRevisionHistory History, int Length);
}
