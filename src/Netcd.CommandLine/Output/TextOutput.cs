using System.Buffers;
using System.Text;

namespace Netcd.CommandLine.Output;

/// <summary>Standard output or error: bytes and texts, written when flushed. Not thread-safe.</summary>
/// <param name="stream">Where it goes.</param>
/// <param name="isTerminal">Whether a person may be looking.</param>
internal sealed class TextOutput(Stream stream, bool isTerminal) : IBufferWriter<byte>
{
    private const int FlushSize = 64 * 1024;

    private readonly ArrayBufferWriter<byte> _buffer = new();

    /// <summary>Whether a person may be looking: progress and colour are for them only.</summary>
    public bool IsTerminal { get; } = isTerminal;

    /// <summary>Adds bytes.</summary>
    public void Write(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length >= FlushSize)
        {
            Flush();
            Send(bytes);
            return;
        }

        bytes.CopyTo(GetSpan(bytes.Length));
        Advance(bytes.Length);
    }

    /// <summary>Adds a text.</summary>
    public void Write(string text) => Encoding.UTF8.GetBytes(text, this);

    /// <summary>Adds a line.</summary>
    public void Line(string text)
    {
        Write(text);
        Write("\n"u8);
    }

    /// <summary>Adds a line of bytes.</summary>
    public void Line(ReadOnlySpan<byte> bytes)
    {
        Write(bytes);
        Write("\n"u8);
    }

    /// <inheritdoc/>
    public Span<byte> GetSpan(int sizeHint = 0) => _buffer.GetSpan(sizeHint);

    /// <inheritdoc/>
    public Memory<byte> GetMemory(int sizeHint = 0) => _buffer.GetMemory(sizeHint);

    /// <inheritdoc/>
    public void Advance(int count)
    {
        _buffer.Advance(count);
        if (_buffer.WrittenCount >= FlushSize)
        {
            Flush();
        }
    }

    /// <summary>Hands on what was added.</summary>
    /// <exception cref="OutputException">Nobody takes it. It is forgotten.</exception>
    public void Flush()
    {
        if (_buffer.WrittenCount == 0)
        {
            return;
        }

        try
        {
            Send(_buffer.WrittenSpan);
        }
        finally
        {
            _buffer.ResetWrittenCount();
        }
    }

    private void Send(ReadOnlySpan<byte> bytes)
    {
        try
        {
            stream.Write(bytes);
            stream.Flush();
        }
        catch (IOException e)
        {
            throw new OutputException(e);
        }
    }
}
