namespace Netcd.Storage.Disk.Memory;

/// <summary>
/// Thrown by every operation while the power is off, until <see cref="MemoryDisk.Crash"/> or
/// <see cref="MemoryDisk.Kill"/> restarts the disk.
/// </summary>
internal sealed class PowerLossException(string message) : IOException(message);
