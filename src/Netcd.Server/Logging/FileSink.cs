using System.Globalization;
using Microsoft.Win32.SafeHandles;
using Netcd.Primitives.Native;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Logging;

/// <summary>A log file that is appended to. Other processes may write and rename it.</summary>
internal sealed class FileSink(string path) : ILogSink
{
    private readonly StreamSink _sink = new(Open(path));

    /// <inheritdoc/>
    public bool Write(ReadOnlySpan<byte> line) => _sink.Write(line);

    /// <summary>Opens a file for unbuffered appending, as each line is one write. It goes to the end of the file also when others have written to it or cut it meanwhile.</summary>
    /// <exception cref="IOException">It cannot be opened.</exception>
    /// <exception cref="UnauthorizedAccessException">It may not be opened.</exception>
    public static FileStream Open(string path, bool isPrivate = false)
    {
        var options = new FileStreamOptions { Mode = FileMode.Append, Access = FileAccess.Write, Share = FileShare.ReadWrite | FileShare.Delete, BufferSize = 0 };
        if (isPrivate && !OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        FileStream file;
        try
        {
            file = new FileStream(path, options);
        }
        catch (Exception e) when (e is (IOException and not FileNotFoundException) or UnauthorizedAccessException
            && DescriptorOf(path) is { } descriptor)
        {
            // The journal's socket, or a pipe of another user, cannot be opened again by its name.
            return new FileStream(new SafeFileHandle(descriptor, ownsHandle: false), FileAccess.Write, bufferSize: 0);
        }

        try
        {
            if (OperatingSystem.IsLinux())
            {
                // The runtime only seeks to the end once.
                LibC.AppendOnly(file.SafeFileHandle);
            }

            return file;
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    private static int? DescriptorOf(string path) => !OperatingSystem.IsLinux() ? null : path.Split('/') switch
    {
        ["", "dev", "stdout"] => 1,
        ["", "dev", "stderr"] => 2,
        (["", "dev", "fd", _] or ["", "proc", "self", "fd", _]) and [.., var name]
            when int.TryParse(name, CultureInfo.InvariantCulture, out int number) => number,
        _ => null,
    };
}
