using Netcd.Core.Bootstrap;
using Netcd.Core.World;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Maintenance;

/// <summary>Deletes the oldest WAL segments and snapshots beyond <c>--max-wals</c> and <c>--max-snapshots</c>: every 30 s, and sooner when segments pile up.</summary>
internal sealed class FilePurger : IDisposable
{
    private const long BytesPerPurge = 100L << 20;

    private readonly MemberOptions _options;
    private readonly BootstrappedMember _files;
    private readonly IWorld _world;
    private readonly ILog _log;
    private readonly ITimer _timer;
    private readonly SnapshotTaker _snapshots;
    private int _cutAtLastPurge;
    private int _running;

    public FilePurger(MemberOptions options, BootstrappedMember files, SnapshotTaker snapshots, IWorld world, ILog log)
    {
        _snapshots = snapshots;
        _options = options;
        _files = files;
        _world = world;
        _log = log;
        _timer = world.Clock.CreateTimer(static state => ((FilePurger)state!).Begin(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public void Start()
    {
        Tell(_files.SnapshotPath, "snap.db", _options.MaxSnapshots);
        Tell(_files.SnapshotPath, "snap", _options.MaxSnapshots);
        Tell(_files.WalPath, "wal", _options.MaxWals);
        _timer.Change(_options.PurgeInterval, _options.PurgeInterval);
        _snapshots.Saved += OnSnapshotSaved;
    }

    public void Dispose()
    {
        _snapshots.Saved -= OnSnapshotSaved;
        _timer.Dispose();
    }

    // A start reads every segment that is there, and a busy member writes gigabytes between two ticks.
    private void OnSnapshotSaved()
    {
        int cut = _files.Wal.SegmentsCut;
        if ((cut - _cutAtLastPurge) * _options.WalSegmentBytes >= BytesPerPurge)
        {
            _cutAtLastPurge = cut;
            Begin();
        }
    }

    private void Tell(string directory, string suffix, int kept) =>
        _log.Info("started to purge file", [("dir", directory), ("suffix", suffix), ("max", kept), ("interval", _options.PurgeInterval)]);

    private void Begin()
    {
        if (Interlocked.Exchange(ref _running, 1) == 0)
        {
            _world.RunInBackground("purge", Purge);
        }
    }

    private void Purge()
    {
        try
        {
            bool keepsOne = _world.Buggify(BuggifyPoint.PurgeKeepsOne);
            FilePurge.PurgeWal(_world.Disk, _files.WalPath, keepsOne ? 1 : _options.MaxWals, _log);
            (ulong term, ulong index) = _snapshots.Durable;
            FilePurge.PurgeSnapshots(_world.Disk, _files.SnapshotPath, keepsOne ? 1 : _options.MaxSnapshots, term, index, _log);
        }
        catch (IOException e)
        {
            _log.Warn("failed to purge files", [("error", e)]);
        }
        finally
        {
            Volatile.Write(ref _running, 0);
        }
    }
}
