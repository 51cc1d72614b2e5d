using Google.Protobuf;
using Netcd.Backup.Catalog;
using Netcd.Backup.Restoring;
using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.CommandLine.Commands;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using Netcd.Restoring;
using Netcd.Rpc;

namespace Netcd.Etcdctl.Past;

/// <summary>
/// The past of a running cluster's keys, for a command that writes to it. It comes from a backup that is checked to
/// belong to that cluster, and from the cluster's own history after the backup's end.
/// </summary>
/// <param name="client">Makes the calls.</param>
/// <param name="backup">The backup.</param>
/// <param name="range">Has all keys that the sink wants.</param>
/// <param name="sink">Receives the changes.</param>
internal sealed class RecordedPast(EtcdClient client, BackupPast backup, KeyRange range, IChangeSink sink) : IChangeSink
{
    private const int MaxWitnesses = 16;

    /// <summary>By default, a recorder uploads its changes every five seconds.</summary>
    private const int MaxWaitSeconds = 12;

    private List<KeyValue> _witnesses = [];
    private Chain _newest = null!;
    private long _beforeGap;
    private (long Revision, DateTimeOffset Time)? _lastDated;

    /// <summary>The oldest revision whose state is known, or 0 if all are.</summary>
    public long CompactedAt { get; private set; }

    /// <summary>Says why nothing is known before <see cref="CompactedAt"/>.</summary>
    public string Beginning => (_beforeGap > 0
        ? $"the backup has a gap from revision {_beforeGap + 1} to {CompactedAt}"
        : $"the backup's changes begin at revision {CompactedAt}") + (IsCut ? $" ({backup.Lack})" : "");

    /// <summary>Whether changes were recorded, but their files or their key are lacking.</summary>
    public bool IsCut => backup.Lack is not null;

    /// <summary>The first revision of the period that was asked for, or 0 if there was none.</summary>
    public long Since { get; private set; }

    /// <summary>The last revision that is known.</summary>
    public long End { get; private set; }

    /// <summary>Says why nothing is known after <see cref="End"/>, or is null if that is the present.</summary>
    public string? Ending { get; private set; }

    /// <summary>Reads from the nearest full copy that answers a question, and further back if needed.</summary>
    /// <param name="since">The period whose changes are needed, or null.</param>
    /// <param name="now">The time.</param>
    /// <param name="isEnough">Without a period, returns whether enough was read. Null reads everything.</param>
    /// <exception cref="CommandException">The backup cannot be read, or is not that of this cluster.</exception>
    public async Task ReadAsync(SinceArgument? since, DateTimeOffset now, Func<bool>? isEnough)
    {
        Func<FullCopy, bool>? isOldEnough =
            since is { Revision: > 0 } ? copy => copy.Revision < since.Revision
            : since is not null ? copy => now - copy.Time >= since.Age
            : isEnough is null ? null
            : static _ => true;
        for (bool isFirst = true; ; isFirst = false)
        {
            try
            {
                await FindNewestAsync(isOldEnough, waits: isFirst);
                Since = since is null ? 0 : await RevisionAsync(since, now);
                await ReadFromAsync(since is null ? backup.ListedFrom?.Revision : Since - 1);
                if (backup.ListedFrom is null
                    || (Ending is null && (since is null ? isEnough!() : CompactedAt < Since)))
                {
                    return;
                }
            }
            catch (CommandException e) when (e.Code == ExitCode.Error && isOldEnough is not null)
            {
                // The part that was not listed may have what is lacking. If not, the next attempt fails too.
            }

            long known = CompactedAt;
            isOldEnough = isFirst && since is null ? copy => copy.Revision < known : null;
        }
    }

    public bool Wants(ReadOnlySpan<byte> key)
    {
        foreach (KeyValue witness in _witnesses)
        {
            if (key.SequenceEqual(witness.Key.Span))
            {
                return true;
            }
        }

        return sink.Wants(key);
    }

    public void Begin(long reached, long compactedAt)
    {
        (_beforeGap, CompactedAt) = (reached, compactedAt);
        sink.Begin(reached, compactedAt);
    }

    public void Add(KeyValue pair, DateTimeOffset? time)
    {
        _witnesses.Remove(pair);
        _lastDated = time is { } at ? (pair.ModRevision, at) : _lastDated;
        if (sink.Wants(pair.Key.Span))
        {
            sink.Add(pair, time);
        }
    }

    private static CommandException Foreign(string evidence) => new(
        ExitCode.Error,
        $"the backup is not that of this cluster: {evidence}. Nothing was restored. To copy keys from it anyway, use "
        + "`etcdctl export --from` and `etcdctl import`");

    private async Task ReadFromAsync(long? from)
    {
        RangeResponse now = await SampleAsync();
        if (_newest.Timeline.ClusterId != now.Header.ClusterId)
        {
            throw Foreign($"it has the cluster ID {_newest.Timeline.ClusterId:x}, and not {now.Header.ClusterId:x}");
        }

        (End, Ending) = (_newest.LastRevision, null);
        if (End > now.Header.Revision)
        {
            throw Foreign($"it reaches revision {End}, but the cluster is at {now.Header.Revision}");
        }

        // The cluster's part is read first, because a compaction may take it while the backup is read.
        using var spool = new ValueSpool();
        List<(long Offset, int Length)> recent = [];
        KeyPast live = await ScanClusterAsync(spool, recent);
        _witnesses = [.. now.Kvs.Where(pair => pair.ModRevision <= End)];
        bool hasWitness = _witnesses.Count > 0;
        long reached = await backup.ReadAsync(this, from);
        if (_witnesses.Find(pair => pair.ModRevision <= reached) is { } unknown)
        {
            throw Foreign($"it lacks the change that the cluster made at revision {unknown.ModRevision}");
        }

        if (await new BackupClockCheck(client).FindMismatchAsync(_newest, _lastDated, hasWitness) is { } mismatch)
        {
            throw Foreign(mismatch);
        }

        if (reached < End)
        {
            End = reached;
            live = await ScanClusterAsync(spool, recent);
        }

        if (live.CompactedAt > 0)
        {
            Ending = $"the backup ends at revision {End} ({backup.Loss ?? BackupTime.Show(_newest.End)}), and the "
                + $"cluster has compacted its history up to revision {live.CompactedAt}";
            return;
        }

        recent.ForEach(change => Add(KeyValue.Parser.ParseFrom(spool.Read(change.Offset, change.Length)), null));
        End = live.Revision;
    }

    /// <summary>Collects the cluster's own changes after <see cref="End"/>.</summary>
    private async Task<KeyPast> ScanClusterAsync(ValueSpool spool, List<(long Offset, int Length)> recent)
    {
        var live = new KeyPast(client);
        recent.Clear();
        await live.ScanAsync(range, onlyDeletions: false, from: End + 1, take: change =>
        {
            if (sink.Wants(change.Kv.Key.Span))
            {
                recent.Add((spool.Add(change.Kv.ToByteArray()), change.Kv.CalculateSize()));
            }
        });
        return live;
    }

    /// <summary>Returns the first revision of the period that <c>--since</c> names.</summary>
    private async Task<long> RevisionAsync(SinceArgument since, DateTimeOffset now) =>
        since.Revision > 0 || since.Age <= now - _newest.End
            ? await since.RevisionAsync(client)
            : await backup.RevisionAtAsync(since.Age < now - DateTimeOffset.UnixEpoch ? now - since.Age : default) + 1;

    /// <summary>If the cluster has compacted changes that the backup lacks, they may be on their way to it.</summary>
    private async Task FindNewestAsync(Func<FullCopy, bool>? isOldEnough, bool waits)
    {
        for (int waited = waits ? 0 : MaxWaitSeconds; ; waited++)
        {
            _newest = await backup.NewestAsync(isOldEnough);
            try
            {
                await client.Kv.GetAsync(new RangeRequest
                {
                    Key = range.Start,
                    RangeEnd = range.End,
                    Revision = _newest.LastRevision,
                    CountOnly = true,
                });
                return;
            }
            catch (RpcException e) when (e.Code == RpcStatusCode.OutOfRange)
            {
                if (e.Message != EtcdError.Compacted.Message() || backup.Loss is not null || waited == MaxWaitSeconds)
                {
                    return;
                }

                await Task.Delay(TimeSpan.FromSeconds(1), client.Options.Clock);
            }
        }
    }

    /// <summary>Reads some keys that the backup must have. Clusters that were set up alike have the same ID.</summary>
    private async Task<RangeResponse> SampleAsync()
    {
        try
        {
            return await GetAsync(KeyRange.All);
        }
        catch (RpcException e) when (e.Code == RpcStatusCode.PermissionDenied)
        {
            return await GetAsync(range);
        }

        Task<RangeResponse> GetAsync(KeyRange keys) =>
            client.Kv.GetAsync(new RangeRequest { Key = keys.Start, RangeEnd = keys.End, Limit = MaxWitnesses });
    }
}
