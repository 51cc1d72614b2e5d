using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Replication.Snapshots;

/// <summary>
/// The saved key index that follows a received database. Whoever loads it checks stamp and checksums, so it needs no sync, and a failure here costs
/// only the time to rebuild it. One owner.
/// </summary>
/// <param name="disk">Where.</param>
/// <param name="temporary">Its name until it is whole.</param>
/// <param name="path">Its name then.</param>
/// <param name="log">Takes a failure.</param>
internal sealed class IncomingKeyIndex(IDisk disk, string temporary, string path, ILog log) : IDisposable
{
    private IDiskFile? _file;
    private bool _hasFailed;

    /// <summary>Appends the next bytes.</summary>
    public void Write(ReadOnlySpan<byte> bytes)
    {
        if (bytes.IsEmpty || _hasFailed)
        {
            return;
        }

        try
        {
            _file ??= disk.Open(temporary, OpenMode.CreateNew);
            long offset = _file.Length;
            _file.Write(bytes, offset);
            _file.StartWriteBack(offset, bytes.Length);
        }
        catch (IOException e)
        {
            Fail(e);
        }
    }

    /// <summary>Puts it in the place of the member's own, if one has come.</summary>
    public void Complete()
    {
        if (_file is null)
        {
            return;
        }

        try
        {
            _file.Dispose();
            disk.Rename(temporary, path);
            _file = null;
        }
        catch (IOException e)
        {
            Fail(e);
        }
    }

    /// <summary>Deletes it unless it was completed.</summary>
    public void Dispose()
    {
        if (_file is not null)
        {
            _file.Dispose();
            _file = null;
            disk.TryDelete(temporary);
        }
    }

    private void Fail(IOException failure)
    {
        _hasFailed = true;
        log.Warn("failed to save received key index; it will be rebuilt", [("path", path), ("error", failure.Message)]);
        Dispose();
    }
}
