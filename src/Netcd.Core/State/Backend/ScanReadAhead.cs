using Netcd.Core.Runtime.World;
using Netcd.Storage;

namespace Netcd.Core.State.Backend;

/// <summary>
/// Reads and verifies the pages that a long scan will need next, on another thread. The scan never waits for it, and
/// verifies whatever it reaches first. The lead is short, because a verified page is trusted only briefly.
/// </summary>
/// <param name="world">Runs the background work.</param>
/// <param name="snapshot">The state that is scanned. The caller holds it for the duration of the scan.</param>
internal sealed class ScanReadAhead(IWorld world, BackendSnapshot snapshot)
{
    private const long StepBytes = 16 << 20;

    private long _scanned;
    private volatile bool _mayStart = true;

    // How far the background work has come. It owns these fields while it runs.
    private Revision _next;
    private long _read;

    /// <summary>Reports that the scan has reached a record. Only the scanning thread may call this.</summary>
    public void OnRecord(Revision revision, int bytes)
    {
        _scanned += bytes;
        if (_scanned < StepBytes || !_mayStart || _read >= _scanned + StepBytes || !snapshot.TryAcquire())
        {
            return;
        }

        (_next, _read) = _read < _scanned ? (revision, _scanned) : (_next, _read);
        _mayStart = false;
        world.RunInBackground("read ahead", ReadStep);
    }

    private void ReadStep()
    {
        long end = _read + StepBytes;
        try
        {
            bool isComplete = snapshot.ScanRevisions(_next, long.MaxValue, (revision, _, pair) =>
            {
                (_next, _read) = (revision, _read + pair.Length);
                return _read < end;
            });
            _mayStart = !isComplete;
        }
        catch (InvalidDatabaseException)
        {
            // The scan fails at the same page and reports it. As after the last record, no further step is started.
        }
        finally
        {
            snapshot.Release();
        }
    }
}
