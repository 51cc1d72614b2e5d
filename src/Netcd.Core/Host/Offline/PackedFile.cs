using Netcd.Storage.Disk;

namespace Netcd.Core.Host.Offline;

/// <summary>Recognizes the compressed files and archives that are often given in place of a snapshot.</summary>
internal static class PackedFile
{
    /// <summary>Throws an exception that names the format and the remedy if the file is packed.</summary>
    public static void Refuse(IDiskFile file)
    {
        Span<byte> buffer = stackalloc byte[512];
        ReadOnlySpan<byte> head = buffer[..file.Read(buffer, 0)];

        // A database begins with the number of its first page, which is zero.
        string? format = head switch
        {
            [0, ..] => null,
            [0x1f, 0x8b, ..] => "compressed with gzip",
            [0x28, 0xb5, 0x2f, 0xfd, ..] => "compressed with zstd",
            [0xfd, 0x37, 0x7a, 0x58, 0x5a, ..] => "compressed with xz",
            [0x42, 0x5a, 0x68, ..] => "compressed with bzip2",
            [0x04, 0x22, 0x4d, 0x18, ..] => "compressed with lz4",
            [0x50, 0x4b, 0x03, 0x04, ..] => "a compressed zip archive",
            { Length: 512 } when head[257..].StartsWith("ustar"u8) => "a tar archive",
            _ => null,
        };
        if (format is not null)
        {
            throw new OfflineException($"{file.Path} is {format}; unpack it first");
        }
    }
}
