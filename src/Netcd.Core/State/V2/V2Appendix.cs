using System.Buffers;
using System.IO.Hashing;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using static System.Buffers.Binary.BinaryPrimitives;

namespace Netcd.Core.State.V2;

/// <summary>Carries the v2 keys and users after the last page of a database, where bbolt does not look.</summary>
/// <remarks>
/// It consists of the store's JSON, padding to a whole page, and a footer with a mark, the length and a hash of the
/// file's meta pages. That hash voids the appendix once any program has written to the database.
/// </remarks>
internal static class V2Appendix
{
    private const int PageBytes = 4096;
    private const int HeadBytes = 2 * PageBytes;
    private const int FooterBytes = 24;
    private const int PieceBytes = 32 << 10;

    private static ReadOnlySpan<byte> Mark => "netcd-v2"u8;

    /// <summary>
    /// Returns the bytes that follow an image. There are none if the store has no data. Each piece is valid until the
    /// next one is asked for.
    /// </summary>
    public static IEnumerable<ReadOnlyMemory<byte>> For(ReadTransaction image, V2View? view) =>
        Encode(view, head => image.ReadImage(0, head));

    /// <summary>Extends a database file that is closed.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public static void AddTo(IDisk disk, string path, V2View view)
    {
        using IDiskFile file = disk.Open(path, OpenMode.ReadWrite);
        foreach (ReadOnlyMemory<byte> piece in Encode(view, head => file.Read(head, 0)))
        {
            file.Write(piece.Span, file.Length);
        }
    }

    /// <summary>Reads a database or a snapshot file. The store has no members. Returns null if there is none.</summary>
    /// <remarks>If <paramref name="replace"/> is given, the store has its result in place of each value.</remarks>
    /// <exception cref="IOException">The disk failed.</exception>
    /// <exception cref="InvalidDataException">The appendix is damaged.</exception>
    public static V2Store? Read(IDisk disk, string path, Func<string, string>? replace = null)
    {
        using IDiskFile file = disk.Open(path, OpenMode.Read);
        long end = file.Length / PageBytes * PageBytes;
        (byte[] head, byte[] footer) = (new byte[HeadBytes], new byte[FooterBytes]);
        if (end <= HeadBytes || file.Read(footer, end - FooterBytes) < FooterBytes || !footer.StartsWith(Mark)
            || file.Read(head, 0) < HeadBytes
            || ReadUInt64LittleEndian(footer.AsSpan(16)) != XxHash3.HashToUInt64(head))
        {
            return null;
        }

        long length = ReadInt64LittleEndian(footer.AsSpan(8));
        if (length <= FooterBytes || length > Math.Min(end, Array.MaxLength))
        {
            throw new InvalidDataException("v2 store: the length is impossible");
        }

        using IFileMapping content = file.Map(end);
        var store = new V2Store();
        store.Recover(content.Slice(end - length, (int)length - FooterBytes).TrimEnd((byte)0), replace);
        return store;
    }

    private static IEnumerable<ReadOnlyMemory<byte>> Encode(V2View? view, Action<byte[]> readHead)
    {
        V2Node? data = view?.Root.WithChildren(view.Root.Children!.Remove(V2Path.ClusterPrefix[1..]));
        if (data is null || data.Children!.Values.All(static space => space.Children is { Count: 0 }))
        {
            yield break;
        }

        byte[] head = new byte[HeadBytes];
        readHead(head);
        var piece = new ArrayBufferWriter<byte>();
        var history = new V2EventHistory(V2EventHistory.DefaultCapacity);
        var snapshot = new V2Snapshot(new(data, view!.Index), history, new(new ulong[V2Statistics.Slots]));
        long length = 0;
        foreach (V2Node _ in snapshot.WriteInSteps(piece).Where(_ => piece.WrittenCount >= PieceBytes))
        {
            length += piece.WrittenCount;
            yield return piece.WrittenMemory;
            piece.ResetWrittenCount();
        }

        length += piece.WrittenCount;
        byte[] end = new byte[((length + FooterBytes + PageBytes - 1) / PageBytes * PageBytes) - length];
        Mark.CopyTo(end.AsSpan(^FooterBytes));
        WriteInt64LittleEndian(end.AsSpan(^16), length + end.Length);
        WriteUInt64LittleEndian(end.AsSpan(^8), XxHash3.HashToUInt64(head));
        piece.Write(end);
        yield return piece.WrittenMemory;
    }
}
