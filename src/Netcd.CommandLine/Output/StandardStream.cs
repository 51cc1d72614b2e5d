using System.Runtime.InteropServices;
using Netcd.CommandLine.Startup;

namespace Netcd.CommandLine.Output;

/// <summary>
/// Standard output or error by write(2) alone. The runtime's own stream hides that nobody reads a pipe any more, so that a command
/// without end would run on behind <c>| head</c>; its file streams would not share their position with other programs.
/// </summary>
/// <param name="descriptor">1 or 2.</param>
internal sealed partial class StandardStream(int descriptor) : Stream
{
    /// <summary>TIOCGWINSZ of ioctl(2) on Linux.</summary>
    private const nuint TerminalSizeRequest = 0x5413;
    private const int Interrupted = 4;
    private const short Writable = 4;
    private static readonly int WouldBlock = OperatingSystem.IsMacOS() ? 35 : 11;

    /// <summary>The runtime's stream where there is no write(2).</summary>
    private readonly Stream? _windows = !OperatingSystem.IsWindows() ? null : descriptor == 1 ? Console.OpenStandardOutput() : Console.OpenStandardError();

    /// <summary>
    /// Whether a person looks at it: a terminal that has a size. Those that test rigs and containers make for nobody have none.
    /// </summary>
    public bool IsWatched => OperatingSystem.IsLinux()
        ? GetWindowSize(descriptor, TerminalSizeRequest, out WindowSize size) == 0 && size.Columns > 0
        : !(descriptor == 1 ? Console.IsOutputRedirected : Console.IsErrorRedirected);

    /// <inheritdoc/>
    public override bool CanRead => false;

    /// <inheritdoc/>
    public override bool CanSeek => false;

    /// <inheritdoc/>
    public override bool CanWrite => true;

    /// <inheritdoc/>
    public override long Length => throw new NotSupportedException();

    /// <inheritdoc/>
    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    /// <inheritdoc/>
    /// <exception cref="IOException">Its <see cref="Exception.HResult"/> is the errno.</exception>
    public override void Write(ReadOnlySpan<byte> buffer)
    {
        if (_windows is not null)
        {
            _windows.Write(buffer);
            return;
        }

        while (!buffer.IsEmpty && InheritedState.HasStream(descriptor))
        {
            nint written = WriteTo(descriptor, buffer, buffer.Length);
            if (written >= 0)
            {
                buffer = buffer[(int)written..];
                continue;
            }

            int error = Marshal.GetLastPInvokeError();
            if (error == WouldBlock)
            {
                // Another program that shares the terminal or pipe has made it so.
                var wanted = new PollRequest(descriptor, Writable);
                _ = Poll(ref wanted, 1, -1);
            }
            else if (error != Interrupted)
            {
                throw new IOException($"write {(descriptor == 1 ? "standard output" : "standard error")}: {Marshal.GetPInvokeErrorMessage(error)}", error);
            }
        }
    }

    /// <inheritdoc/>
    public override void Write(byte[] buffer, int offset, int count) => Write(buffer.AsSpan(offset, count));

    /// <inheritdoc/>
    public override void Flush()
    {
    }

    /// <inheritdoc/>
    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    /// <inheritdoc/>
    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    /// <inheritdoc/>
    public override void SetLength(long value) => throw new NotSupportedException();

    [LibraryImport("libc", EntryPoint = "write", SetLastError = true)]
    private static partial nint WriteTo(int descriptor, ReadOnlySpan<byte> buffer, nint count);

    [LibraryImport("libc", EntryPoint = "poll")]
    private static partial int Poll(ref PollRequest request, nuint count, int timeout);

    [LibraryImport("libc", EntryPoint = "ioctl")]
    private static partial int GetWindowSize(int descriptor, nuint request, out WindowSize size);

    /// <summary>The struct winsize of ioctl_tty(2).</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct WindowSize
    {
        public ushort Rows;
        public ushort Columns;
        public ushort Width;
        public ushort Height;
    }

    /// <summary>The struct pollfd of poll(2).</summary>
    [StructLayout(LayoutKind.Sequential)]
    private struct PollRequest(int descriptor, short events)
    {
        public int Descriptor = descriptor;
        public short Events = events;
        public short Answer;
    }
}
