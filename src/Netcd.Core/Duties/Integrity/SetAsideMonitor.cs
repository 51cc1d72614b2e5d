using Netcd.Core.Bootstrap;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Mvcc;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Duties.Integrity;

/// <summary>Reports set-aside data in the metrics, and has it compared once the member has caught up.</summary>
internal sealed class SetAsideMonitor
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private readonly MemberEnvironment _environment;
    private readonly MvccStore _store;
    private readonly SetAsideData _data;
    private volatile SetAsideItem[] _items = [];
    private volatile TaskCompletionSource _added = new(TaskCreationOptions.RunContinuationsAsynchronously);

    public SetAsideMonitor(MemberEnvironment environment, MvccStore store)
    {
        (_environment, _store) = (environment, store);
        _data = new SetAsideData(environment.World.Disk, environment.Options.DataDirectory, environment.Log);
        Refresh();
        environment.Metrics.GaugeFrom(
            "netcd_damaged_files_set_aside",
            "The damaged files that repairs have replaced and kept.",
            () => _items.Count(static item => item.State == SetAsideState.Damaged));
        environment.Metrics.GaugesFrom(
            "netcd_set_aside_bytes",
            "The size of each file or directory that was moved aside. Its state is damaged, divergent, unverified or "
            + "redundant.",
            ["path", "state"],
            () => [.. _items.Select(static i => KeyValuePair.Create(new[] { i.Path, StateOf(i) }, (double)i.Bytes))]);
        environment.Metrics.GaugesFrom(
            "netcd_set_aside_export",
            "1 for each kept divergent database that has an export of the keys that only it had.",
            ["path", "export"],
            () =>
            [
                .. _items.Where(static item => item.Writes is not null)
                    .Select(static item => KeyValuePair.Create(new[] { item.Path, item.Writes! }, 1.0)),
            ]);
    }

    /// <summary>Reports that the running member has set something aside. Thread-safe.</summary>
    public void OnAdded() => _added.TrySetResult();

    /// <summary>Runs until it is canceled, but looks at the disk only while something is set aside.</summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        while (true)
        {
            await FollowAsync(cancellation);
            await _added.Task.WaitOrCancelAsync(cancellation);
            _added = new(TaskCreationOptions.RunContinuationsAsynchronously);
            await _environment.World.RunAsync("list set-aside data", Refresh);
        }
    }

    private static string StateOf(SetAsideItem item) => item.State.ToString().ToLowerInvariant();

    private async Task FollowAsync(CancellationToken cancellation)
    {
        bool isRepairing = !_environment.State.HasDatabase;
        for (bool mustCompare = !isRepairing; isRepairing || _items.Length > 0;)
        {
            await _environment.Clock.DelayAsync(Interval, cancellation);
            if (mustCompare && _environment.State.Rules.IsReady)
            {
                mustCompare = false;
                foreach (SetAsideItem item in _items.Where(static item => item.State == SetAsideState.Unverified))
                {
                    await CompareAsync(item.Path, cancellation);
                }
            }

            await _environment.World.RunAsync("list set-aside data", Refresh);
        }
    }

    private async Task CompareAsync(string path, CancellationToken cancellation)
    {
        try
        {
            await _store.Backend.ForceCommitAsync();
            await _environment.World.RunAsync(
                "compare set-aside data",
                () => _data.Compare(path, _environment.Files.Wal.Metadata, _store, cancellation));
        }
        catch (Exception e) when (e is IOException or InvalidDataException or UnauthorizedAccessException)
        {
            _environment.Log.Warn(
                "keep the data that was moved aside, because it could not be compared",
                [("path", path), ("error", e.Message)]);
        }
    }

    private void Refresh()
    {
        try
        {
            _items = _data.List(_environment.Files.Wal.Metadata);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The operator may be moving the files, so the last list stays until the next attempt.
            _environment.Log.Debug("failed to list the data that was moved aside", [("error", e.Message)]);
        }
    }
}
