using System.Buffers.Binary;
using Netcd.Storage.Bolt.Paging;

namespace Netcd.Storage.Bolt.Tree;

/// <summary>Encodes entries of a node as a page.</summary>
internal static class PageEncoder
{
    private const long LongestCopy = 64 << 10;

    /// <summary>Writes a page at its position in the file, padded with zeros.</summary>
    public static void Write(PageWriter writer, in PagePlan page, int pageSize)
    {
        long start = (long)page.Page * pageSize;
        writer.Seek(start);
        WriteTable(writer.Reserve(TableSize(page.From, page.To)), page.Node, page.From, page.To, page.Page, page.Pages - 1);
        int entriesEnd = Math.Min(page.To, page.Node.Count);
        for (int i = page.From; i < entriesEnd;)
        {
            // Entries that are adjacent in their old page or in the arena are copied in one piece.
            ref readonly Entry entry = ref page.Node[i];
            long at = entry.At;
            long end = at + entry.KeySize + entry.ValueSize;
            for (i++; i < entriesEnd && page.Node[i].At == end && end - at < LongestCopy; i++)
            {
                end += (long)page.Node[i].KeySize + page.Node[i].ValueSize;
            }

            writer.Append(page.Node.Bytes(at, (int)(end - at)));
        }

        page.Node.Tail?.Write(writer, Math.Max(0, page.From - page.Node.Count), page.To - page.Node.Count);
        writer.PadTo(start + ((long)page.Pages * pageSize));
    }

    /// <summary>Writes a whole leaf as the page of an inline bucket.</summary>
    /// <param name="destination">Exactly <see cref="Node.Size"/> bytes.</param>
    /// <param name="leaf">The leaf.</param>
    public static void WriteInline(Span<byte> destination, Node leaf)
    {
        int at = TableSize(0, leaf.Count);
        WriteTable(destination[..at], leaf, 0, leaf.Count, 0, 0);
        for (int i = 0; i < leaf.Count; i++)
        {
            ref readonly Entry entry = ref leaf[i];
            ReadOnlySpan<byte> bytes = leaf.Bytes(entry.At, entry.KeySize + entry.ValueSize);
            bytes.CopyTo(destination[at..]);
            at += bytes.Length;
        }
    }

    private static int TableSize(int from, int to) => PageLayout.HeaderSize + ((to - from) * PageLayout.ElementSize);

    private static void WriteTable(Span<byte> table, Node node, int from, int to, ulong page, uint overflow)
    {
        BinaryPrimitives.WriteUInt64LittleEndian(table, page);
        BinaryPrimitives.WriteUInt16LittleEndian(table[8..], node.IsLeaf ? PageLayout.LeafFlag : PageLayout.BranchFlag);
        BinaryPrimitives.WriteUInt16LittleEndian(table[10..], checked((ushort)(to - from)));
        BinaryPrimitives.WriteUInt32LittleEndian(table[12..], overflow);

        // Positions are relative to the element itself.
        uint position = (uint)((to - from) * PageLayout.ElementSize);
        Span<byte> element = table[PageLayout.HeaderSize..];
        for (int i = from; i < to; i++)
        {
            (int keySize, int valueSize) = node.SizesOf(i);
            if (node.IsLeaf)
            {
                BinaryPrimitives.WriteUInt32LittleEndian(element, i < node.Count ? node[i].Flags : 0);
                BinaryPrimitives.WriteUInt32LittleEndian(element[4..], position);
                BinaryPrimitives.WriteInt32LittleEndian(element[8..], keySize);
                BinaryPrimitives.WriteInt32LittleEndian(element[12..], valueSize);
            }
            else
            {
                BinaryPrimitives.WriteUInt32LittleEndian(element, position);
                BinaryPrimitives.WriteInt32LittleEndian(element[4..], keySize);
                BinaryPrimitives.WriteUInt64LittleEndian(element[8..], node[i].Child);
            }

            position = position + (uint)keySize + (uint)valueSize - PageLayout.ElementSize;
            element = element[PageLayout.ElementSize..];
        }
    }
}
