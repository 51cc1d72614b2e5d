using Netcd.Backup.Catalog;
using Netcd.Backup.Format;
using Netcd.Backup.Restoring;
using Netcd.Backup.Stores;
using Netcd.Core.Host.Offline;
using Netcd.Telemetry.Logging;

namespace Netcd.Backup.Recording;

/// <summary>Regularly proves that the newest state of a member's running timeline can be restored.</summary>
/// <remarks>
/// One of the members that share a location restores its timeline, and compares the result with its data. The others
/// only read their files, because a restore may choose any of them. A proof that fails ends the timeline, so that the
/// next one begins with a full copy.
/// </remarks>
/// <param name="context">The recorder's parts.</param>
/// <param name="member">The member that is backed up.</param>
/// <param name="start">The timeline.</param>
/// <param name="files">Its files.</param>
/// <param name="copies">Its full copies.</param>
internal sealed class BackupProof(
    RecordingContext context, MemberBackupSource member, TimelineStart start, TimelineFiles files,
    FullCopyWriter copies)
{
    private const string Step = "prove the backup";

    private const int MaxDoublings = 10;

    // A member that has just started has more urgent work.
    private static readonly TimeSpan MaxPause = TimeSpan.FromMinutes(1);

    private DateTimeOffset _due;

    /// <summary>Opens the location and reads the key file, as a restore after a disaster would. Blocks.</summary>
    public required Func<BackupArchive> OpenAfresh { get; init; }

    private TimeSpan Interval => context.Schedule.ProofInterval;

    private DateTimeOffset Now => context.World.Clock.GetUtcNow();

    private ProofStatus Status => context.Status.Proof;

    /// <summary>Runs until it is canceled or the timeline ends. Never throws.</summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        TimeSpan pause = Interval < MaxPause ? Interval : MaxPause;

        // This only publishes the time of the last proof. The first attempt reports a store that fails.
        await ((Task)OpenLedgerAsync(new(context.Archive.Store, context.Archive.Key)))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        while (!cancellation.IsCancellationRequested && start.Changes.ClosedBecause is null)
        {
            // Each failure may cost a full copy, so a lasting cause must not fill the store.
            TimeSpan backoff = pause * (1 << Math.Clamp(Status.Failures - 1, 0, MaxDoublings));
            await context.PauseAsync(backoff < Interval ? backoff : Interval, cancellation);
            if (!cancellation.IsCancellationRequested && copies.HasCopy && (Now >= _due || _due - Now > Interval))
            {
                bool isDone = await context.Status.TryAsync(
                    Step, () => ProveIfDueAsync(cancellation), cancellation, FailureCause.Proof);
                Status.Failures = isDone ? 0 : Status.Failures + (cancellation.IsCancellationRequested ? 0 : 1);
            }
        }
    }

    private async Task<ProofLedger> OpenLedgerAsync(BackupArchive archive)
    {
        var ledger = new ProofLedger(context, archive, start.Id);
        await context.InBackgroundAsync(ledger.Refresh);
        Status.LastRestore = ledger.LastRestore;
        return ledger;
    }

    private async Task ProveIfDueAsync(CancellationToken cancellation)
    {
        BackupArchive archive = null!;
        await context.InBackgroundAsync(() => archive = OpenAfresh());
        if (!archive.Key.IsSameAs(context.Archive.Key))
        {
            // The recorder is about to begin a timeline with the new key.
            return;
        }

        ProofLedger ledger = await OpenLedgerAsync(archive);
        bool readsOwn = Now - ledger.LastOwn >= Interval || Status.Failures > 0;
        bool restores = (Now - ledger.LastRestore >= Interval || Status.Failures > 0) && !ledger.IsClaimed(Now)
            && (readsOwn || Status.MissingBytes == 0);
        try
        {
            if (restores)
            {
                await context.InBackgroundAsync(() =>
                {
                    DateTimeOffset claimed = ledger.Add(ProofNote.Begun);
                    ledger.Refresh();
                    restores = !ledger.IsClaimed(claimed) && ledger.LastRestore <= Status.LastRestore;
                });
            }

            if ((restores || readsOwn) && await ProveAsync(archive, restores, cancellation) is { } kind)
            {
                await context.InBackgroundAsync(() => ledger.Add(kind));
            }
        }
        finally
        {
            await context.InBackgroundAsync(() => ledger.Remove(ProofNote.Begun));
        }

        Status.LastRestore = ledger.LastRestore;
        Status.MissingBytes = Now - ledger.LastRestore < Interval ? 0 : Status.MissingBytes;
        bool awaitsRestore = Status.MissingBytes == 0 && ledger.LastRestore < ledger.LastOwn;
        _due = (awaitsRestore ? ledger.LastRestore : ledger.LastOwn) + Interval;
    }

    /// <returns>The kind of proof that has succeeded, or null if the timeline has changed meanwhile.</returns>
    private async Task<string?> ProveAsync(BackupArchive archive, bool restores, CancellationToken cancellation)
    {
        if (copies.Newest is not { } copy)
        {
            return null;
        }

        (long Position, long Revision, DataDigest Digest) expected = default;
        await context.InBackgroundAsync(() => expected = member.Capture());
        while (files.StoredPosition < expected.Position && start.Changes.ClosedBecause is null)
        {
            await context.PauseAsync(context.Schedule.Interval, cancellation);
            cancellation.ThrowIfCancellationRequested();
        }

        try
        {
            string? kind = null;
            if (start.Changes.ClosedBecause is null)
            {
                await context.InBackgroundAsync(() => kind = Try(archive, copy, restores, expected, cancellation));
            }

            return kind;
        }
        catch (Exception e) when (e is OfflineException or InvalidDataException or Storage.InvalidDatabaseException
            || BackupArchive.IsLost(e))
        {
            if (copies.Newest != copy)
            {
                // The files may have expired meanwhile.
                return null;
            }

            string cause = e is FileNotFoundException ? BackupLoss.MissingFile
                : e is OfflineException ? BackupLoss.OtherData
                : e.Cause() == FailureCause.Archived ? BackupLoss.ArchivedFile
                : BackupLoss.DamagedFile;
            context.Status.OnLoss(new(start.Id, cause, copy.Revision, expected.Revision), e.Message);
            start.Changes.Close("its proof has failed");
            e.Because(FailureCause.Proof);
            throw;
        }
    }

    private string Try(
        BackupArchive archive, FullCopy copy, bool restores, (long Position, long Revision, DataDigest Digest) expected,
        CancellationToken cancellation)
    {
        long stored = files.LastSegment?.Last ?? 0;
        Chain chain = (Timeline.Read(archive.Store, start.Id) with { Copies = [copy] }).Chains().Single();
        if (chain.LastPosition < stored)
        {
            throw new FileNotFoundException($"the changes after revision {chain.LastRevision} are missing");
        }

        var trial = new TrialRestore(archive, chain, member, context.World, cancellation);
        DataDigest? restored = restores ? trial.Restore(expected.Position) : null;
        Status.MissingBytes = restores ? trial.MissingBytes : Status.MissingBytes;
        LogField[] fields = [("timeline", start.Id.Name), ("revision", expected.Revision)];
        if (restored is null)
        {
            if (restores)
            {
                context.Log.Warn(
                    "the data volume has no room to restore the backup for its proof, so its files are only read",
                    [("missing-bytes", trial.MissingBytes)]);
            }

            trial.Read();
            context.Log.Info("read the files of the newest backup", fields);
            return ProofNote.Read;
        }

        if (restored.Value.DifferenceFrom(expected.Digest) is { } what)
        {
            throw new OfflineException($"the restored backup has other {what} at revision {expected.Revision}");
        }

        context.Log.Info("proved the backup: its restored data equals this member's", fields);
        return ProofNote.Restored;
    }
}
