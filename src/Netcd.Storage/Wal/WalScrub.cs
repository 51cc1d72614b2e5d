using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Storage.Wal;

/// <summary>Verifies a WAL that is in use as it is on the disk, a part at a time. Not thread-safe.</summary>
internal sealed class WalScrub : IDisposable
{
    private readonly List<IDiskFile> _files = [];
    private readonly RecordDecoder? _decoder;
    private readonly RecordTypeCheck _types = new();
    private readonly long _end;
    private (int Segment, long Record) _position = (-1, 0);

    /// <summary>Opens the segments up to a position that is durable.</summary>
    /// <exception cref="IOException">A segment cannot be opened.</exception>
    public WalScrub(IDisk disk, string directory, WalPosition end)
    {
        _end = end.Offset;
        try
        {
            List<WalFileName> names = WalFileName.List(disk, directory, NullLog.Instance);
            foreach (WalFileName name in names.Where(name => name.Sequence <= end.Sequence).Reverse())
            {
                _files.Insert(0, disk.OpenUncached(Path.Combine(directory, name.ToString())));
            }
        }
        catch (FileNotFoundException)
        {
            // The oldest segments have just been purged.
        }
        catch
        {
            Dispose();
            throw;
        }

        _decoder = _files.Count > 0 ? new RecordDecoder(_files, reuseBlocks: true) : null;
    }

    /// <summary>Verifies the next records.</summary>
    /// <param name="bytes">The approximate number of bytes to verify.</param>
    /// <returns>The number of bytes verified, which is 0 at the end.</returns>
    /// <exception cref="WalException">A segment is damaged or cannot be read. The message names it.</exception>
    public long Continue(long bytes)
    {
        long done = 0;
        while (_decoder is { } decoder && done < bytes && !(decoder.IsLastFile && decoder.ValidEnd >= _end))
        {
            try
            {
                if (!decoder.Next(out WalRecord record))
                {
                    throw new WalException(WalFailure.UnexpectedEof, "records that were synced are missing");
                }

                _position = (decoder.Segment, decoder.Segment == _position.Segment ? _position.Record + 1 : 0);
                _types.Check(record, _position.Record);
                done += RecordDecoder.FrameHeader + record.Data.Length;
            }
            catch (IOException e)
            {
                throw new WalException(
                    (e as WalException)?.Failure ?? WalFailure.Malformed,
                    $"{_files[decoder.Segment].Path} is damaged at offset {decoder.ValidEnd}: {e.Message}",
                    e);
            }
        }

        return done;
    }

    /// <summary>Closes the segments.</summary>
    public void Dispose() => _files.ForEach(static file => file.Dispose());
}
