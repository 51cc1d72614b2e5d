using System.Security.Cryptography;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Output;
using Netcd.Etcdctl.Session;

namespace Netcd.Etcdctl.Commands;

/// <summary>
/// Standard output, a pipe or a device that a snapshot is streamed to. The checksum is held back until it has been
/// verified, so a snapshot that failed on the way cannot be restored by mistake.
/// </summary>
internal sealed class SnapshotSink(TextOutput output, FileStream? file) : IDisposable
{
    private const int HashSize = 32;

    private static readonly TimeSpan QuietWait = TimeSpan.FromSeconds(1);

    private readonly IncrementalHash _hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
    private byte[] _tail = [];

    /// <summary>Whether the snapshot goes to standard output, which then has no room for messages.</summary>
    public bool IsStandardOutput => file is null;

    /// <summary>Opens a destination, or returns null if it is a regular file or does not exist.</summary>
    /// <exception cref="CommandException">It cannot take a snapshot.</exception>
    public static async Task<SnapshotSink?> OpenAsync(CtlContext context, string path, TimeSpan timeout)
    {
        if (path is "-" or "/dev/stdout" or "/dev/fd/1" or "/proc/self/fd/1")
        {
            return context.Out.IsTerminal
                ? throw CommandException.BadArguments("a snapshot is binary; send standard output to a pipe or a file")
                : new SnapshotSink(context.Out, null);
        }

        try
        {
            // Opening a named pipe blocks until it has a reader.
            Task<FileStream?> opening = Task.Run(() => OpenUnlessRegular(path));
            Task<FileStream?> limited = opening.WaitAsync(timeout, context.Clock);
            if (await Task.WhenAny(limited, Task.Delay(QuietWait, context.Clock)) != limited)
            {
                context.Warn($"Waiting for a program to read from {path}.");
            }

            return await limited is { } file ? new SnapshotSink(new TextOutput(file, isTerminal: false), file) : null;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or TimeoutException)
        {
            throw new CommandException(ExitCode.Interrupted, $"could not open {path} ({e.Message})");
        }
    }

    /// <summary>Writes the next bytes of the snapshot.</summary>
    /// <exception cref="OutputException">They cannot be written.</exception>
    public void Write(ReadOnlySpan<byte> piece)
    {
        byte[] bytes = [.. _tail, .. piece];
        int length = Math.Max(0, bytes.Length - HashSize);
        _hash.AppendData(bytes, 0, length);
        output.Write(bytes.AsSpan(0, length));
        _tail = bytes[length..];
    }

    /// <summary>Verifies the checksum and writes it.</summary>
    /// <exception cref="CommandException">The checksum does not match.</exception>
    public void Complete()
    {
        if (!_hash.GetHashAndReset().AsSpan().SequenceEqual(_tail))
        {
            throw new CommandException(ExitCode.Interrupted, "checksum mismatch: the snapshot was damaged in transfer");
        }

        output.Write(_tail);
        output.Flush();
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _hash.Dispose();
        file?.Dispose();
    }

    /// <summary>
    /// .NET does not report the type of a file. Pipes and devices have no length, and unlike an empty regular file
    /// they cannot be truncated.
    /// </summary>
    private static FileStream? OpenUnlessRegular(string path)
    {
        bool isDescriptor = path == "/dev/stderr" || path.StartsWith("/dev/fd/", StringComparison.Ordinal)
            || path.StartsWith("/proc/self/fd/", StringComparison.Ordinal);
        if (!isDescriptor && (!File.Exists(path)
            || (File.ResolveLinkTarget(path, true) ?? new FileInfo(path)) is not FileInfo { Exists: true, Length: 0 }))
        {
            return null;
        }

        var file = new FileStream(path, FileMode.Open, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0);
        if (TryTruncate(file) && !isDescriptor)
        {
            file.Dispose();
            return null;
        }

        return file;
    }

    private static bool TryTruncate(FileStream file)
    {
        try
        {
            file.SetLength(0);
            return true;
        }
        catch (Exception e) when (e is IOException or NotSupportedException)
        {
            return false;
        }
    }
}
