using System.Buffers;
using System.Text;

namespace Netcd.Bench.Interfaces;

/// <summary>Reads and discards output.</summary>
internal static class OutputDrain
{
    /// <summary>Reads up to a marker, or to the end if there is none.</summary>
    /// <exception cref="EndOfStreamException">The output ended before the marker.</exception>
    public static async Task ReadAsync(Stream output, string? marker)
    {
        if (marker is null)
        {
            await output.CopyToAsync(Stream.Null);
            return;
        }

        byte[] wanted = Encoding.UTF8.GetBytes(marker);
        using IMemoryOwner<byte> owner = MemoryPool<byte>.Shared.Rent(1 << 16);
        Memory<byte> buffer = owner.Memory;
        for (int filled = 0; buffer.Span[..filled].IndexOf(wanted) < 0;)
        {
            // The marker may have begun in the bytes that were read last.
            int kept = Math.Min(filled, wanted.Length);
            buffer[(filled - kept)..filled].CopyTo(buffer);
            filled = kept + await output.ReadAtLeastAsync(buffer[kept..], 1);
        }
    }
}
