using Netcd.Core.State.Backend;
using Netcd.Raft;
using Netcd.Storage.Disk;

namespace Netcd.Core.Replication.Peers;

/// <summary>
/// A snapshot on its way to a member that lags: the raft message, whose data is the JSON of the v2 tree, and the database as of
/// the same applied index. One reader. Dispose it when it was sent or given up: it holds pages of the database back from reuse.
/// </summary>
/// <param name="message">A message of type <see cref="MessageType.MsgSnap"/>.</param>
/// <param name="database">Becomes the owner's.</param>
internal sealed class OutgoingSnapshot(in Message message, BackendImage database) : IDisposable
{
    /// <summary>The message of type <see cref="MessageType.MsgSnap"/>.</summary>
    public Message Message { get; } = message;

    /// <summary>The database that goes with it.</summary>
    public BackendImage Database { get; } = database;

    /// <summary>The saved key index of a stamped database, if there is one. Closed with this.</summary>
    public IDiskFile? KeyIndex { get; init; }

    /// <summary>Bytes to send behind the message.</summary>
    public long Size { get; private set; } = database.Size;

    /// <summary>For a receiver that is netcd: the database keeps its stamp, and the key index follows it. Before the first read.</summary>
    public void IncludeKeyIndex() => Size = Database.Size + (KeyIndex?.Length ?? 0);

    /// <summary>Reads some of the bytes to send.</summary>
    /// <returns>How many; 0 only at the end.</returns>
    /// <exception cref="IOException">The database cannot be read.</exception>
    public int ReadAt(long offset, Span<byte> destination)
    {
        if (offset < Database.Size)
        {
            return Database.Read.ReadSealedImage(offset, destination, keepsStamp: Size > Database.Size);
        }

        destination = destination[..(int)Math.Min(destination.Length, Size - offset)];
        try
        {
            return destination.IsEmpty ? 0 : KeyIndex!.Read(destination, offset - Database.Size);
        }
        catch (IOException)
        {
            // The receiver finds a wrong checksum and rebuilds the index; a failed transfer would fail again.
            destination.Clear();
            return destination.Length;
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        KeyIndex?.Dispose();
        Database.Dispose();
    }
}
