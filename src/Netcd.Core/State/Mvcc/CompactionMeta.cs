using Netcd.Core.State.Backend;

namespace Netcd.Core.State.Mvcc;

/// <summary>The progress of compactions, as stored in the <c>meta</c> bucket.</summary>
internal static class CompactionMeta
{
    public static ReadOnlySpan<byte> Scheduled => "scheduledCompactRev"u8;

    public static ReadOnlySpan<byte> Finished => "finishedCompactRev"u8;

    public static byte[] Encode(long revision)
    {
        byte[] encoded = new byte[RevisionKey.Length];
        RevisionKey.Write(encoded, new Revision(revision, 0));
        return encoded;
    }

    /// <summary>Returns the stored main revision, or -1 if there is none.</summary>
    public static long Read(IBackendReader backend, ReadOnlySpan<byte> key) =>
        backend.Get(BucketId.Meta, key) is { } value && RevisionKey.TryRead(value, out var revision, out _) ? revision.Main : -1;
}
