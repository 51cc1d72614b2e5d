using System.Buffers.Binary;
using Google.Protobuf;
using Netcd.Backup.Recording;
using Netcd.Client;
using Netcd.CommandLine.Offline;
using Netcd.Core.Host.Offline;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Mvcc;
using Netcd.Core.State.V2;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Storage.Bolt;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Etcdctl.Commands;

/// <summary>A cluster as its API shows it: snapshots, and a watch of all keys, whose events are turned back into the records that its members store.</summary>
/// <remarks>A timeline lasts as long as one connection, because nothing else proves continuity.</remarks>
internal sealed class ClientBackupSource(EtcdClient client, TimeProvider clock, ILog log) : IBackupSource, IDisposable
{
    private const int MaxKnownLeases = 100_000;
    private const int MaxHeldBytes = 128 << 20;

    private static readonly TimeSpan CatchUpLimit = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan CatchUpPause = TimeSpan.FromMilliseconds(10);

    private ulong _clusterId;
    private CancellationTokenSource? _following;
    private UnbrokenWatch? _watch;

    // The snapshot with which the timeline began, until it becomes the first full copy.
    private SourceImage? _first;
    private volatile bool _isStarting;
    private (bool IsEnabled, ulong Revision)? _accessOfImage;

    bool IBackupSource.MissesAccessChanges => true;

    /// <summary>The cluster's id and present revision.</summary>
    public async Task<ResponseHeader> HeaderAsync(CancellationToken cancellation) =>
        (await client.Kv.GetAsync(new RangeRequest { Key = ByteString.CopyFrom(0), CountOnly = true }, cancellation)).Header;

    /// <inheritdoc/>
    public async Task<(ulong ClusterId, ulong MemberId)> FollowAsync(ChangeBuffer changes, CancellationToken cancellation)
    {
        _following?.Cancel();
        _following?.Dispose();
        _following = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        ResponseHeader header = await HeaderAsync(cancellation);
        _clusterId = header.ClusterId;
        Dispose();

        // The watch comes first, so that no compaction can remove the changes during the download.
        _watch = await UnbrokenWatch.OpenAsync(client, header.Revision + 1, _following.Token);
        var begun = new TaskCompletionSource<FingerprintTable>();
        _ = WatchAsync(_watch, changes, begun.Task, _following.Token);
        (_first, FingerprintTable table) = await DownloadAsync(cancellation);
        if (_first.Revision < header.Revision)
        {
            throw new IOException("the member that sent the snapshot lags behind the cluster");
        }

        (changes.Fingerprint, _isStarting) = (() => table.Sum, true);
        changes.Begin(_first.Revision, _first.Revision);
        begun.SetResult(table);

        // The response shows that the snapshot is from the watch's server, and makes the watch pass on what it holds.
        await _watch.ProbeAsync(cancellation);
        return (header.ClusterId, 0);
    }

    /// <inheritdoc/>
    public async Task<bool> CatchUpAsync(ChangeBuffer changes, CancellationToken cancellation)
    {
        _isStarting = false;
        long seen = changes.Position;
        ResponseHeader header;
        try
        {
            header = await HeaderAsync(cancellation);
        }
        catch (RpcException)
        {
            return false;
        }

        if (header.ClusterId != _clusterId || header.Revision < seen)
        {
            changes.Close("the cluster was restored or replaced");
        }

        for (long began = clock.GetTimestamp(); changes.ClosedBecause is null && clock.GetElapsedTime(began) < CatchUpLimit;)
        {
            if (changes.Position >= header.Revision)
            {
                return true;
            }

            await Task.Delay(CatchUpPause, clock, cancellation);
        }

        return false;
    }

    /// <inheritdoc/>
    public async Task<SourceImage> OpenImageAsync(CancellationToken cancellation)
    {
        SourceImage image = Interlocked.Exchange(ref _first, null) ?? (await DownloadAsync(cancellation)).Image;
        try
        {
            // The snapshot may have come over a new connection before the loss of the old one was noticed.
            await _watch!.ProbeAsync(cancellation);
            return image;
        }
        catch
        {
            image.Dispose();
            throw;
        }
    }

    /// <summary>Deletes the snapshot that has not become a full copy, if there is one.</summary>
    public void Dispose() => Interlocked.Exchange(ref _first, null)?.Dispose();

    async Task<bool> IBackupSource.HasAccessChangedAsync(CancellationToken cancellation) =>
        await ReadAccessAsync(cancellation) is { } now && now != _accessOfImage;

    long? IBackupSource.FingerprintAt(long revision) =>
        _isStarting && revision >= _first?.CompactedRevision ? TableOf(_first, revision).Sum : null;

    /// <inheritdoc/>
    public async Task<bool> LacksAsync(KeyValue put, CancellationToken cancellation)
    {
        try
        {
            var request = new RangeRequest { Key = put.Key, Revision = put.ModRevision };
            return !(await client.Kv.GetAsync(request, cancellation)).Kvs.Contains(put);
        }
        catch (RpcException e) when (e.Message == EtcdError.Compacted.Message())
        {
            // In the same history, the key is now either that version, a newer one or deleted.
            RangeResponse now = await client.Kv.GetAsync(new RangeRequest { Key = put.Key }, cancellation);
            return now.Kvs.Any(pair => pair.ModRevision <= put.ModRevision && !pair.Equals(put));
        }
    }

    /// <inheritdoc/>
    public async Task<bool> HasCompactedAsync(long revision, KeyValue? put, CancellationToken cancellation)
    {
        ByteString key = put?.Key ?? ByteString.CopyFrom(0);
        try
        {
            await client.Kv.GetAsync(new RangeRequest { Key = key, Revision = revision }, cancellation);
            return false;
        }
        catch (RpcException e) when (e.Message == EtcdError.Compacted.Message())
        {
            return !(await client.Kv.GetAsync(new RangeRequest { Key = key }, cancellation)).Kvs.Contains(put);
        }
    }

    private static FingerprintTable TableOf(SourceImage image, long revision) =>
        FingerprintTable.Read(new BoltReader(image.Content), revision);

    private static void AddEvents(
        ChangeBuffer changes, FingerprintTable table, WatchResponse response, Dictionary<long, long> leaseTtls)
    {
        foreach (IGrouping<long, Event> revision in response.Events.GroupBy(static change => change.Kv.ModRevision)
            .Where(revision => revision.Key > changes.StartRevision))
        {
            foreach ((int number, Event change) in revision.Index())
            {
                AddEvent(changes, table, change, number, leaseTtls);
            }

            changes.EndEntry((ulong)revision.Key);
        }
    }

    private static void AddEvent(
        ChangeBuffer changes, FingerprintTable table, Event change, int number, Dictionary<long, long> leaseTtls)
    {
        bool isDelete = change.Type == Event.Types.EventType.Delete;
        Span<byte> key = stackalloc byte[RevisionKey.TombstoneLength];
        KeyValue stored = isDelete ? new KeyValue { Key = change.Kv.Key } : change.Kv;
        byte[] pair = stored.ToByteArray();
        var revision = new Revision(change.Kv.ModRevision, number);
        changes.Put(BucketId.Key, key[..RevisionKey.Write(key, revision, isDelete)], pair);
        table.Apply(pair, isDelete);
        if (stored.Lease != 0)
        {
            BinaryPrimitives.WriteInt64BigEndian(key, stored.Lease);
            changes.Put(BucketId.Lease, key[..sizeof(long)], new Protocol.Leases.Lease { ID = stored.Lease, TTL = leaseTtls[stored.Lease] }.ToByteArray());
        }
    }

    /// <summary>Returns null if the cluster does not say, as etcd 3.4 never does.</summary>
    private async Task<(bool IsEnabled, ulong Revision)?> ReadAccessAsync(CancellationToken cancellation)
    {
        using var limit = new CancellationTokenSource(CatchUpLimit, clock);
        using CancellationTokenRegistration stop = cancellation.Register(limit.Cancel);
        try
        {
            AuthStatusResponse status = await client.Auth.StatusAsync(limit.Token);
            return (status.Enabled, status.AuthRevision);
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException)
        {
            return null;
        }
    }

    private async Task<(SourceImage Image, FingerprintTable Table)> DownloadAsync(CancellationToken cancellation)
    {
        // A change during the download then causes one copy too many, instead of being missed.
        _accessOfImage = await ReadAccessAsync(cancellation);
        var disk = new ScratchDisk();
        string path = ScratchDisk.Database;
        SourceImage? image = null;
        try
        {
            await DownloadAsync(disk, path, cancellation);
            V2View? v2 = V2Appendix.Read(disk, path)?.View;
            BoltDatabase database = OfflineDatabase.Open(disk, path, NullLog.Instance);
            ReadTransaction content = database.BeginRead();
            image = new SourceImage(content, null, () =>
            {
                content.Dispose();
                database.Dispose();
                disk.Dispose();
            })
            {
                V2 = v2,
            };
            FingerprintTable table = TableOf(image, long.MaxValue);
            image.Fingerprint = table.Sum;
            return (image, table);
        }
        catch
        {
            image?.Dispose();
            disk.Dispose();
            throw;
        }
    }

    private async Task DownloadAsync(ScratchDisk disk, string path, CancellationToken cancellation)
    {
        using IDiskFile file = disk.Open(path, OpenMode.CreateNew);
        long length = 0;
        await foreach (SnapshotResponse piece in client.Maintenance.SnapshotAsync(cancellation))
        {
            file.Write(piece.Blob.Span, length);
            length += piece.Blob.Length;
            if (SnapshotNote.OmitsV2(piece))
            {
                log.Warn(SnapshotNote.OmitsV2Text);
            }
        }

        SnapshotSave.Check(file);
    }

    private async Task WatchAsync(
        UnbrokenWatch watch, ChangeBuffer changes, Task<FingerprintTable> begun, CancellationToken cancellation)
    {
        Dictionary<long, long> leaseTtls = [];
        Queue<WatchResponse> held = [];
        long heldBytes = 0;
        string reason = "the server ended it";
        try
        {
            await foreach (WatchResponse response in watch.ReadAsync(cancellation))
            {
                if (changes.ClosedBecause is not null || response.Header.ClusterId != _clusterId)
                {
                    reason = "the cluster was replaced";
                    break;
                }

                held.Enqueue(response);
                if (!begun.IsCompleted && (heldBytes += response.CalculateSize()) > MaxHeldBytes)
                {
                    reason = "the changes during the download of the snapshot exceeded their memory limit";
                    break;
                }

                while (begun.IsCompleted && held.TryDequeue(out WatchResponse? next))
                {
                    await LookUpLeasesAsync(next, leaseTtls, cancellation);
                    AddEvents(changes, await begun, next, leaseTtls);
                }
            }
        }
        catch (Exception e)
        {
            reason = e.Message;
        }

        changes.Close($"the watch has ended: {reason}");
        await watch.DisposeAsync();
    }

    /// <summary>Grants cannot be watched, so a lease is looked up when a key first names it. One that has ended meanwhile gets a second to live.</summary>
    private async Task LookUpLeasesAsync(WatchResponse response, Dictionary<long, long> known, CancellationToken cancellation)
    {
        if (known.Count > MaxKnownLeases)
        {
            known.Clear();
        }

        IEnumerable<long> ids = response.Events.Select(static change => change.Kv.Lease).Where(id => id != 0 && !known.ContainsKey(id)).Distinct();
        foreach (LeaseTimeToLiveResponse lease in await Task.WhenAll(ids.Select(id => client.Leases.TimeToLiveAsync(id, cancellation: cancellation))))
        {
            known[lease.ID] = Math.Max(1, lease.GrantedTTL);
        }
    }
}
