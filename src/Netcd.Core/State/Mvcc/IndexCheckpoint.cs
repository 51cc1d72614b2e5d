using Netcd.Core.Runtime.World;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Leases;
using Netcd.Core.State.Mvcc.Index;
using Netcd.Storage.Disk;

namespace Netcd.Core.State.Mvcc;

/// <summary>
/// The state that startup would otherwise rebuild from all records up to a revision. Its file consists of a header
/// followed by tagged items, in the blocks of a <see cref="BlockFile"/>.
/// </summary>
/// <param name="Revision">The last revision that the checkpoint covers, or 0 if it is empty.</param>
/// <param name="Index">The key index.</param>
internal sealed record IndexCheckpoint(long Revision, KeyIndex Index)
{
    // Leaves are stored in their memory layout, so any change to that layout needs a new format number.
    private const int Format = 4;

    // For a smaller file, threads cost more than they save, because the member reads its WAL at the same time.
    private const int BytesPerThread = 64 << 20;
    private const int MaxThreads = 4;

    /// <summary>The lease of each key that has one.</summary>
    public Dictionary<byte[], long> Leased { get; } = new(ByteArrayComparer.Instance);

    private ulong Stamp { get; init; }

    /// <summary>Writes one item for each step of the enumeration, while the store continues to accept writes.</summary>
    /// <param name="stamp">The stamp that the database gets once it contains all writes up to the last step.</param>
    /// <param name="revision">The latest revision.</param>
    /// <param name="index">The index.</param>
    /// <param name="history">The range of places of the superseded changes at that revision.</param>
    /// <param name="leases">
    /// The lease attachments. They may be newer than the revision, which is safe because a key whose lease changes also
    /// has a later record.
    /// </param>
    /// <param name="output">The output, which the caller may clear between steps.</param>
    /// <returns>The length of the output after each step.</returns>
    public static IEnumerable<int> Write(ulong stamp, long revision, KeyIndex index, (long First, long End) history, ILeaseAttachments leases, PackedWriter output)
    {
        output.Number(Format);
        output.Number((long)stamp);
        output.Number(revision);
        output.Number(history.First);
        for (long place = history.First; place < history.End; place++)
        {
            output.Number((long)CheckpointItem.Change);
            index.PackChange(place, output);
            yield return output.Length;
        }

        var copy = new IndexLeaf();
        for (byte[]? start = []; start is not null;)
        {
            output.Number((long)CheckpointItem.Leaf);
            start = index.PackLeaf(start, revision, copy, output);
            yield return output.Length;
        }

        foreach ((ReadOnlyMemory<byte> key, long lease) in leases.Attachments())
        {
            output.Number((long)CheckpointItem.LeasedKey);
            output.Bytes(key.Span);
            output.Number(lease);
            yield return output.Length;
        }

        output.Number((long)CheckpointItem.End);
    }

    /// <summary>Reads a checkpoint file. Call <see cref="RequireFit"/> before using the result.</summary>
    /// <exception cref="InvalidDataException">The file is damaged.</exception>
    /// <exception cref="IOException">The disk failed.</exception>
    public static IndexCheckpoint Read(IWorld world, string path, int bytesPerThread = BytesPerThread)
    {
        using var file = new BlockFile(world.Disk.Open(path, OpenMode.Read));
        byte[] buffer = [];
        ReadOnlyMemory<byte> first = file.Read(ref buffer);
        var input = new PackedReader(first.Span);
        Require(input.Number() == Format, "it was written in a different format version");
        ulong stamp = (ulong)input.Number();
        long revision = input.Number();
        var checkpoint = new IndexCheckpoint(revision, new KeyIndex(firstPlace: input.Number())) { Stamp = stamp };
        int threads = (int)Math.Min(file.Length / bytesPerThread, Math.Min(Environment.ProcessorCount, MaxThreads));
        IEnumerable<Func<CheckpointPart>> parts =
            CheckpointPart.ReadAll(first[input.Position..], file, checkpoint.Index, threads);
        bool isComplete = false;
        foreach (CheckpointPart part in Lookahead.Run(world, "unpack key index", threads, parts))
        {
            part.AddTo(checkpoint);
            isComplete = part.IsLast;
        }

        Require(isComplete, "it is incomplete");
        return checkpoint;
    }

    /// <summary>Checks that this checkpoint belongs to a database.</summary>
    /// <param name="stamp">The stamp of the database.</param>
    /// <param name="compacted">The revision up to which the database may have removed records.</param>
    /// <exception cref="InvalidDataException">The checkpoint does not belong to the database.</exception>
    public void RequireFit(ulong stamp, long compacted)
    {
        Require(Stamp == stamp, "the database was replaced, or written by another program");
        Require(compacted <= Revision, "a compaction has removed later changes");
    }

    private static void Require(bool condition, string otherwise)
    {
        if (!condition)
        {
            throw new InvalidDataException(otherwise);
        }
    }
}
