using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc;
using Netcd.Primitives.Protobuf;
using Netcd.Protocol.Codec;

namespace Netcd.Core.State.Watch;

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
    public int PlainBytes => EncodedBytes(withPrevious: false, pin: null);

    /// <summary>Whether the previous pair is only in the store, so that writing it needs a pin.</summary>
    public bool IsPreviousStored => _previous is StoredPair;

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
            // The previous pair is the one before the whole transaction, even if that changed the key twice.
            Revision change = _previousChange.Main < Revision ? _previousChange : default;
            byte[] found = (isCreate ? null : history.GetAt(Key.Span, Revision - 1, ref change)) ?? [];
            bool isCopied = keepsCopy || found.Length == 0 || change.Main <= 0;
            Interlocked.CompareExchange(ref _previous, isCopied ? found : new StoredPair(change, found.Length), null);
        }

        return (_previous as StoredPair)?.Length ?? ((byte[])_previous!).Length;
    }

    /// <summary>Returns the encoded size of the event as a field of a response.</summary>
    public int EncodedBytes(bool withPrevious, HistoryPin? pin) =>
        ProtoSize.Message(EventField, BodyBytes(withPrevious, pin));

    /// <summary>
    /// Writes the event as a field of a response. A previous pair is written only if <see cref="FindPrevious"/> has
    /// copied one, or has found one that the pin holds.
    /// </summary>
    /// <exception cref="WatchResponseLostException">The pin has ended.</exception>
    public void WriteTo(ref ProtoWriter writer, bool withPrevious, HistoryPin? pin)
    {
        writer.MessageStart(EventField, BodyBytes(withPrevious, pin));
        writer.BoolField(TypeField, IsDelete);
        writer.Message(KeyValueField, KeyValue.Span);
        if (withPrevious && PreviousBytes(pin) is > 0 and int length)
        {
            var previous = new PieceWriter(writer.Reserve(PreviousField, length));
            WritePrevious(ref previous, pin);
        }
    }

    /// <summary>Writes a piece of the same bytes, for an event that is too large to copy whole.</summary>
    /// <exception cref="WatchResponseLostException">The pin has ended.</exception>
    public void WriteTo(ref PieceWriter writer, bool withPrevious, HistoryPin? pin)
    {
        writer.MessageStart(EventField, BodyBytes(withPrevious, pin));
        writer.Raw(IsDelete ? [TypeField << 3, 1] : []);
        writer.Message(KeyValueField, KeyValue.Span);
        if (withPrevious && PreviousBytes(pin) is > 0 and int length)
        {
            writer.MessageStart(PreviousField, length);
            WritePrevious(ref writer, pin);
        }
    }

    private void WritePrevious(ref PieceWriter writer, HistoryPin? pin)
    {
        if (HeldBy(pin) is not { } stored)
        {
            writer.Raw((byte[])_previous!);
        }
        else if (!pin!.TryWrite(stored.Change, ref writer))
        {
            throw new WatchResponseLostException();
        }
    }

    private int PreviousBytes(HistoryPin? pin) => (_previous as byte[])?.Length ?? HeldBy(pin)?.Length ?? 0;

    private int BodyBytes(bool withPrevious, HistoryPin? pin)
    {
        int bytes = (IsDelete ? 2 : 0) + ProtoSize.Message(KeyValueField, KeyValue.Length);
        return withPrevious ? bytes + ProtoSize.BytesField(PreviousField, PreviousBytes(pin)) : bytes;
    }

    // Another stream may have found the pair before a compaction. This one then leaves it out, as etcd would.
    private StoredPair? HeldBy(HistoryPin? pin) => Revision > pin?.Oldest ? _previous as StoredPair : null;

    private sealed record StoredPair(Revision Change, int Length);
}
