namespace Netcd.Storage.Disk.Memory;

/// <summary>The kind of an operation on a <see cref="MemoryDisk"/>.</summary>
internal enum DiskOperationKind
{
    /// <summary>A file is opened without being created.</summary>
    Open,

    /// <summary>Bytes are read.</summary>
    Read,

    /// <summary>The names in a directory are read.</summary>
    List,

    /// <summary>An advisory lock is requested.</summary>
    Lock,

    /// <summary>A file is mapped.</summary>
    Map,

    /// <summary>A file is created. This kind and all later ones can affect the state after a crash.</summary>
    Create,

    /// <summary>Bytes are written.</summary>
    Write,

    /// <summary>A file is truncated or extended.</summary>
    SetLength,

    /// <summary>Blocks are reserved.</summary>
    Allocate,

    /// <summary>fdatasync of a file.</summary>
    SyncData,

    /// <summary>fsync of a file.</summary>
    Sync,

    /// <summary>fsync of a directory.</summary>
    SyncDirectory,

    /// <summary>A directory is created.</summary>
    CreateDirectory,

    /// <summary>A name is changed.</summary>
    Rename,

    /// <summary>A file is deleted.</summary>
    Delete,

    /// <summary>An empty directory is deleted.</summary>
    DeleteDirectory,
}
