using System.Buffers.Binary;
using Netcd.Core.State.Backend;

namespace Netcd.Backup.Format;

/// <summary>The evidence that a segment has of one revision.</summary>
internal sealed class RecordedState : IBackendWriter
{
    /// <summary>The fingerprint of the keys, or null if the segment lacks it.</summary>
    public long? Fingerprint { get; private set; }

    /// <summary>The last pair up to the revision, or null. Releases before 0.7 have no other evidence.</summary>
    public byte[]? LastPut { get; private set; }

    /// <summary>Whether the segment could not be read.</summary>
    public bool IsUnread { get; private init; }

    /// <summary>
    /// Records a fingerprint as the deletion of a meta key that never exists. Every release can restore that, and it
    /// leaves no trace in the database.
    /// </summary>
    public static void Write(IBackendWriter change, long fingerprint)
    {
        Span<byte> key = stackalloc byte[1 + sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(key[1..], fingerprint);
        change.Delete(BucketId.Meta, key);
    }

    /// <summary>Reads a segment, if there is one. A file that cannot be read has no evidence.</summary>
    public static RecordedState Read(BackupArchive? archive, string? segment, long revision)
    {
        var state = new RecordedState();
        try
        {
            foreach (ChangeRecord change in (segment is null ? null : archive?.ReadChanges(segment)) ?? [])
            {
                if (change.Revision > revision)
                {
                    break;
                }

                change.ApplyTo(state);
                state.Fingerprint = change.Revision == revision ? state.Fingerprint : null;
            }

            return state;
        }
        catch (IOException e) when (BackupArchive.IsUnusable(e))
        {
            return new() { IsUnread = true };
        }
    }

    public void Put(BucketId bucket, ReadOnlySpan<byte> key, ReadOnlySpan<byte> value) =>
        LastPut = bucket == BucketId.Key && key.Length == RevisionKey.Length ? value.ToArray() : LastPut;

    public void Delete(BucketId bucket, ReadOnlySpan<byte> key) => Fingerprint =
        bucket == BucketId.Meta && key is [0, .. { Length: sizeof(long) } value]
            ? BinaryPrimitives.ReadInt64LittleEndian(value)
            : Fingerprint;
}
