using Microsoft.Win32.SafeHandles;
using Netcd.Primitives;

namespace Netcd.Storage.Disk.Local;

/// <summary>An open file of <see cref="PortableDisk"/>.</summary>
internal sealed class PortableFile : IDiskFile
{
    private readonly FileAccess _access;
    private readonly Action<PortableFile> _onClosed;
    private FileStream _stream;
    private PortableLock? _lock;
    private bool? _lockToReturn;

    public PortableFile(string path, OpenMode mode, Action<PortableFile> onClosed)
    {
        Path = path;
        FullPath = System.IO.Path.GetFullPath(path);
        _access = mode == OpenMode.Read ? FileAccess.Read : FileAccess.ReadWrite;
        _onClosed = onClosed;
        _stream = OpenStream(mode switch
        {
            OpenMode.OpenOrCreate => FileMode.OpenOrCreate,
            OpenMode.CreateNew => FileMode.CreateNew,
            _ => FileMode.Open,
        });
    }

    public string Path { get; }

    /// <summary>The current path, which changes when the file is renamed.</summary>
    public string FullPath { get; private set; }

    public long Length => RandomAccess.GetLength(Handle);

    private SafeFileHandle Handle
    {
        get
        {
            DiskWait.AssertAllowed(Path);
            return _stream.SafeFileHandle;
        }
    }

    public bool IsMissingAt(string location) => !File.Exists(location);

    public int Read(Span<byte> buffer, long offset)
    {
        try
        {
            int done = 0;
            for (int read = 1; done < buffer.Length && read > 0; done += read)
            {
                read = RandomAccess.Read(Handle, buffer[done..], offset + done);
            }

            return done;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw PortableDisk.Error("read", Path, e);
        }
    }

    public void Write(ReadOnlySpan<byte> data, long offset)
    {
        try
        {
            RandomAccess.Write(Handle, data, offset);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw PortableDisk.Error("write", Path, e);
        }
    }

    public void SetLength(long length) => PortableDisk.Try("truncate", Path, () =>
    {
        RandomAccess.SetLength(Handle, length);
    });

    public void Allocate(long length)
    {
        if (Length < length)
        {
            SetLength(length);
        }
    }

    public void SyncData() => Sync();

    public void Sync() => PortableSync.Run(Handle, Path);

    public bool TryLock(LockKind kind, bool exclusive)
    {
        if (_lock?.IsExclusive == exclusive)
        {
            return true;
        }

        bool? before = _lock?.IsExclusive;
        Unlock();
        _lock = PortableLock.TryTake(FullPath, exclusive);
        if (_lock is null && before is { } held)
        {
            _lock = PortableLock.TryTake(FullPath, held);
            return false;
        }

        return _lock is not null;
    }

    public IFileMapping Map(long reserve) => new PortableMapping(Path, Handle, reserve);

    /// <summary>Prepares the file for a rename.</summary>
    /// <param name="closes">
    /// Whether to close it too, because Windows cannot rename a directory that contains an open file.
    /// </param>
    public void Leave(bool closes)
    {
        _lockToReturn = _lock?.IsExclusive;
        Unlock();
        PortableLock.Clear(FullPath);
        if (closes)
        {
            _stream.Dispose();
        }
    }

    /// <summary>Reopens and relocks the file after a rename.</summary>
    /// <exception cref="IOException">Another process locked the file first.</exception>
    public void Return(string path)
    {
        FullPath = path;
        if (_stream.SafeFileHandle.IsClosed)
        {
            _stream = PortableDisk.Try("open", path, () => OpenStream(FileMode.Open));
        }

        if (_lockToReturn is { } exclusive && !TryLock(LockKind.OpenFileDescription, exclusive))
        {
            throw new IOException($"rename {Path}: another process has locked the file");
        }
    }

    public void Dispose()
    {
        Unlock();
        _stream.Dispose();
        _onClosed(this);
    }

    private void Unlock()
    {
        _lock?.Dispose();
        _lock = null;
    }

    private FileStream OpenStream(FileMode mode) => PortableDisk.OpenStream(FullPath, mode, _access, FileShare.ReadWrite | FileShare.Delete);
}
