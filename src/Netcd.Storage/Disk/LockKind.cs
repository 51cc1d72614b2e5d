namespace Netcd.Storage.Disk;

/// <summary>
/// The two kinds of file lock that etcd takes. netcd must use the same kinds, so that it and etcd exclude each other
/// from a data directory.
/// </summary>
public enum LockKind
{
    /// <summary>Open-file-description lock over the whole file (fcntl F_OFD_SETLK): WAL segments.</summary>
    OpenFileDescription,

    /// <summary>flock(2): the bbolt database.</summary>
    Flock,
}
