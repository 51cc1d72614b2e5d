using Netcd.Core.Runtime.World;
using Netcd.Storage.Bolt;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.State.Backend;

/// <summary>
/// Returns free database space to the file system without defragmentation. Each commit moves some pages away from the
/// end of the file, until the file can be truncated. Backend loop only.
/// <para>
/// The file keeps room for its recent peak usage, because compactions free space that later writes need again.
/// </para>
/// </summary>
/// <param name="options">Sets how much free space is worth returning.</param>
/// <param name="world">Provides the clock and the simulator's rare branches.</param>
/// <param name="log">Receives a message when space was returned.</param>
/// <param name="requestCommit">Requests a commit even if there are no writes.</param>
internal sealed class SpaceReturn(BackendOptions options, IWorld world, ILog log, Action requestCommit) : IDisposable
{
    // With 4 KiB pages and ten commits per second, this moves 5 MB/s, which does not slow other requests.
    private const int PagesAtOnce = 128;

    // Vacated pages become free only when no reader needs them, and the file is truncated by the commit after that.
    private const int CommitsAfterwards = 4;

    private static readonly TimeSpan Window = TimeSpan.FromMinutes(10);

    private readonly ITimer _look = world.Clock.CreateTimer(static ask => ((Action)ask!)(), requestCommit, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    private TailMove? _move;
    private bool _isLookDue;
    private int _commitsLeft;
    private long _before;
    private long _began;
    private long _windowBegan = world.Clock.GetTimestamp();
    private (long Now, long Last) _mostInUse;

    /// <summary>Whether another commit is needed soon, even if there are no writes.</summary>
    public bool IsActive => _move is not null || _commitsLeft > 0;

    /// <summary>Whether a commit is useful now, even if there are no writes.</summary>
    public bool WantsCommit => IsActive || (_isLookDue && world.Clock.GetElapsedTime(_windowBegan) >= Window);

    /// <summary>Moves the next pages. Call it before anything else is written in the transaction.</summary>
    public void Take(WriteTransaction write)
    {
        if (_move is null)
        {
            _commitsLeft = Math.Max(0, _commitsLeft - 1);
            return;
        }

        _move.Continue(write, PagesAtOnce);
        if (_move.IsDone)
        {
            (_move, _commitsLeft) = (null, CommitsAfterwards);
        }
    }

    /// <summary>Decides after a commit whether to start or stop shrinking the file.</summary>
    public void OnCommitted(BoltDatabase database)
    {
        bool early = world.Buggify(BuggifyPoint.SpaceReturnedEarly);
        long inUse = database.SizeInUse;
        if (world.Clock.GetElapsedTime(_windowBegan) >= Window)
        {
            _mostInUse = (inUse, _mostInUse.Now);
            _windowBegan = world.Clock.GetTimestamp();
        }

        _mostInUse.Now = Math.Max(_mostInUse.Now, inUse);
        if (_move is not null && database.Size - inUse < 4 * PagesAtOnce * database.PageSize && !early)
        {
            // New data has filled the free space.
            _move = null;
        }

        if (_before > 0 && !IsActive)
        {
            // The file may not have shrunk if readers of old states still held pages at its end.
            string message = database.Size >= _before
                ? "did not shrink the database file; its free space is still needed"
                : "shrank the database file to release free space";
            log.Info(message,
            [
                ("path", database.Path),
                ("previous-db-size-bytes", _before),
                ("current-db-size-bytes", database.Size),
                ("took", world.Clock.GetElapsedTime(_began)),
            ]);
            _before = 0;
        }
        else if (!IsActive)
        {
            long kept = early ? inUse : Math.Max(_mostInUse.Now, _mostInUse.Last);
            kept += kept / 8;
            long worth = early ? 0 : Math.Max(options.ReturnedSpace, database.Size / 4);
            if (database.Size - kept > worth && (early || _began == 0 || world.Clock.GetElapsedTime(_began) >= Window))
            {
                (_move, _before, _began) = (database.BeginTailMove(kept), database.Size, world.Clock.GetTimestamp());
            }

            _isLookDue = !IsActive && database.Size - inUse > worth;
            if (_isLookDue)
            {
                _look.Change(Window, Timeout.InfiniteTimeSpan);
            }
        }
    }

    /// <summary>Resets the state after the database file was replaced.</summary>
    public void Reset() => (_move, _commitsLeft, _before, _mostInUse) = (null, 0, 0, default);

    public void Dispose() => _look.Dispose();
}
