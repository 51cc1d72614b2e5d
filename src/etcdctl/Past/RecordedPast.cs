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
internal sealed class RecordedPast : IChangeSink, IDisposable
{
    private const int MaxWitnesses = 16;

    /// <summary>By default, a recorder uploads its changes every five seconds.</summary>
    private const int MaxWaitSeconds = 12;

    private readonly EtcdClient _client;
    private readonly BackupPast _backup;
    private readonly KeySelection _selection;
    private readonly KeyVersions _versions = new();
    private readonly RecordedVersions _recorded;
    private readonly List<KeyValue> _ofNamespace = [];
    private readonly List<KeyValue> _witnesses = [];
    private Chain _newest = null!;

    public RecordedPast(EtcdClient client, BackupPast backup, KeySelection selection)
    {
        (_client, _backup, _selection) = (client, backup, selection);
        _recorded = new RecordedVersions(selection, _versions);
    }

    /// <summary>The oldest revision whose state is known, or 0 if all are.</summary>
    public long CompactedAt => _recorded.CompactedAt;

    /// <summary>Says why nothing is known before <see cref="CompactedAt"/>.</summary>
    public string Beginning => _recorded.BeforeGap > 0
        ? $"the backup has a gap from revision {_recorded.BeforeGap + 1} to {CompactedAt}"
        : $"the backup's changes begin at revision {CompactedAt}";

    /// <summary>The last revision that is known.</summary>
    public long End { get; private set; }

    /// <summary>Says why nothing is known after <see cref="End"/>, or is null if that is the present.</summary>
    public string? Ending { get; private set; }

    /// <summary>The changes of the selected namespace's own object, newest first.</summary>
    public IEnumerable<KeyValue> NamespaceChanges => Enumerable.Reverse(_ofNamespace);

    /// <exception cref="CommandException">The backup cannot be read, or is not that of this cluster.</exception>
    public async Task ReadAsync()
    {
        await FindNewestAsync();
        RangeResponse now = await SampleAsync();
        if (_newest.Timeline.ClusterId != now.Header.ClusterId)
        {
            throw Foreign($"it has the cluster ID {_newest.Timeline.ClusterId:x}, and not {now.Header.ClusterId:x}");
        }

        End = _newest.LastRevision;
        if (End > now.Header.Revision)
        {
            throw Foreign($"it reaches revision {End}, but the cluster is at {now.Header.Revision}");
        }

        // The cluster's part is read first, because a compaction may take it while the backup is read.
        var live = new KeyPast(_client);
        using var spool = new ValueSpool();
        List<(long Offset, int Length)> recent = [];
        await live.ScanAsync(_selection.Range, onlyDeletions: false, from: End + 1, take: change =>
        {
            if (_selection.Contains(change.Kv.Key.Span))
            {
                recent.Add((spool.Add(change.Kv.ToByteArray()), change.Kv.CalculateSize()));
            }
        });
        _witnesses.AddRange(now.Kvs.Where(pair => pair.ModRevision <= End));
        await _backup.ReadAllAsync(_newest, this);
        if (_witnesses is [var unknown, ..])
        {
            throw Foreign($"it lacks the change that the cluster made at revision {unknown.ModRevision}");
        }

        if (live.CompactedAt > 0)
        {
            Ending = $"the backup ends at revision {End} ({_backup.Loss ?? BackupTime.Show(_newest.End)}), and the "
                + $"cluster has compacted its history up to revision {live.CompactedAt}";
            return;
        }

        recent.ForEach(change => Add(KeyValue.Parser.ParseFrom(spool.Read(change.Offset, change.Length)), null));
        End = live.Revision;
    }

    /// <summary>Returns the first revision of the period that <c>--since</c> names.</summary>
    public async Task<long> RevisionAsync(SinceArgument since, DateTimeOffset now) =>
        since.Revision > 0 || since.Age <= now - _newest.End
            ? await since.RevisionAsync(_client)
            : await _backup.RevisionAtAsync(since.Age < now - DateTimeOffset.UnixEpoch ? now - since.Age : default) + 1;

    /// <summary>Returns the keys at a revision from <see cref="CompactedAt"/> to <see cref="End"/>.</summary>
    public IEnumerable<KeyValue> StateAt(long revision) =>
        from last in _versions.LastOfEachKey(v => IsKnown(v) && v.Revision <= revision, static _ => false)
        where last.First is { IsDeletion: false }
        select _versions.Load(last.First!.Value);

    /// <summary>Returns the last deletion of each key, with the deleted value if that is known.</summary>
    public IEnumerable<(Event Deletion, KeyVersion Value)> Deletions()
    {
        foreach (var last in _versions.LastOfEachKey(v => IsKnown(v) && v.IsDeletion, v => IsKnown(v) && !v.IsDeletion))
        {
            if (last.First is { } deletion)
            {
                KeyValue? previous = last.Second?.Position < deletion.Position ? Load(last.Second.Value) : null;
                yield return (new Event { Kv = Load(deletion), PrevKv = previous }, last.Second.GetValueOrDefault());
            }
        }
    }

    public KeyValue Load(KeyVersion version) => _versions.Load(version);

    public bool Wants(ReadOnlySpan<byte> key)
    {
        foreach (KeyValue witness in _witnesses)
        {
            if (key.SequenceEqual(witness.Key.Span))
            {
                return true;
            }
        }

        return _selection.Contains(key);
    }

    public void Begin(long reached, long compactedAt)
    {
        _recorded.Begin(reached, compactedAt);
        _ofNamespace.Clear();
    }

    public void Add(KeyValue pair, DateTimeOffset? time)
    {
        _witnesses.Remove(pair);
        if (_selection.Contains(pair.Key.Span))
        {
            _recorded.Add(pair, time);
        }

        if (pair.Key == _selection.Namespace?.Key)
        {
            _ofNamespace.Add(pair);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _versions.Dispose();

    private static CommandException Foreign(string evidence) => new(
        ExitCode.Error,
        $"the backup is not that of this cluster: {evidence}. Nothing was restored. To copy keys from it anyway, use "
        + "`etcdctl export --from` and `etcdctl import`");

    private bool IsKnown(KeyVersion version) => version.Position >= _recorded.Start;

    /// <summary>If the cluster has compacted changes that the backup lacks, they may be on their way to it.</summary>
    private async Task FindNewestAsync()
    {
        KeyRange range = _selection.Range;
        for (int waited = 0; ; waited++)
        {
            _newest = await _backup.NewestAsync();
            try
            {
                await _client.Kv.GetAsync(new RangeRequest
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
                if (e.Message != EtcdError.Compacted.Message() || _backup.Loss is not null || waited == MaxWaitSeconds)
                {
                    return;
                }

                await Task.Delay(TimeSpan.FromSeconds(1), _client.Options.Clock);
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
            return await GetAsync(_selection.Range);
        }

        Task<RangeResponse> GetAsync(KeyRange range) =>
            _client.Kv.GetAsync(new RangeRequest { Key = range.Start, RangeEnd = range.End, Limit = MaxWitnesses });
    }
}
