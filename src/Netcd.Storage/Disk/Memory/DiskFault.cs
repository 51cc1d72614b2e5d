namespace Netcd.Storage.Disk.Memory;

/// <summary>A fault to inject into a disk operation.</summary>
internal enum DiskFault
{
    /// <summary>No fault.</summary>
    None,

    /// <summary>
    /// EIO. A sync that fails this way drops the dirty pages, so a later successful sync does not save them.
    /// </summary>
    InputOutput,

    /// <summary>ENOSPC. A write still stores the whole blocks in its first half.</summary>
    NoSpace,

    /// <summary>A read returns one flipped bit. Other operations are not affected.</summary>
    BitRot,

    /// <summary>The power fails before the operation. See <see cref="MemoryDisk.PowerOff"/>.</summary>
    PowerOff,
}
