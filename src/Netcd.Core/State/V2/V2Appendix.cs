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

    private static ReadOnlySpan<byte> Mark => "netcd-v2"u8;

    /// <summary>Returns the bytes that follow an image. There are none if the store has no data.</summary>
    public static byte[] For(ReadTransaction image, V2View? view) => Encode(view, head => image.ReadImage(0, head));

    /// <summary>Extends a database file that is closed.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public static void AddTo(IDisk disk, string path, V2View view)
    {
        using IDiskFile file = disk.Open(path, OpenMode.ReadWrite);
        if (Encode(view, head => file.Read(head, 0)) is [_, ..] appendix)
        {
            file.Write(appendix, file.Length);
        }
    }

    /// <summary>Reads a database or a snapshot file. The store has no members. Returns null if there is none.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    /// <exception cref="InvalidDataException">The appendix is damaged.</exception>
    public static V2Store? Read(IDisk disk, string path)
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
        byte[] json = length > FooterBytes && length <= Math.Min(end, Array.MaxLength)
            ? new byte[length - FooterBytes]
            : throw new InvalidDataException("v2 store: the length is impossible");
        file.Read(json, end - length);
        var store = new V2Store();
        store.Recover(json.AsSpan().TrimEnd((byte)0));
        return store;
    }

    private static byte[] Encode(V2View? view, Action<byte[]> readHead)
    {
        V2Node? data = view?.Root.WithChildren(view.Root.Children!.Remove(V2Path.ClusterPrefix[1..]));
        if (data is null || data.Children!.Values.All(static space => space.Children is { Count: 0 }))
        {
            return [];
        }

        var json = new ArrayBufferWriter<byte>();
        var history = new V2EventHistory(V2EventHistory.DefaultCapacity);
        new V2Snapshot(new(data, view!.Index), history, new(new ulong[V2Statistics.Slots])).WriteTo(json);
        byte[] head = new byte[HeadBytes];
        readHead(head);
        byte[] appendix = new byte[(json.WrittenCount + FooterBytes + PageBytes - 1) / PageBytes * PageBytes];
        json.WrittenSpan.CopyTo(appendix);
        Span<byte> footer = appendix.AsSpan(^FooterBytes);
        Mark.CopyTo(footer);
        WriteInt64LittleEndian(footer[8..], appendix.Length);
        WriteUInt64LittleEndian(footer[16..], XxHash3.HashToUInt64(head));
        return appendix;
    }
}
