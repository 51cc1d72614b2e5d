using Google.Protobuf;
using Netcd.Backup.Catalog;
using Netcd.Backup.Restoring;
using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.CommandLine.Commands;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using Netcd.Restoring;
using Netcd.Restoring.Kubernetes;
using Netcd.Rpc;

namespace Netcd.Etcdctl.Past;

/// <summary>
/// Reads the versions of a selection, and of the Kubernetes objects that may have been deleted with it. A backup has
/// all keys. From the cluster, it reads those that have changed, and the rest of a selected namespace or object.
/// </summary>
/// <param name="client">Makes the calls, or is null to read only the backup.</param>
/// <param name="backup">The backup, or null to read only the cluster.</param>
/// <param name="selection">The keys.</param>
internal sealed class TimelineReader(EtcdClient? client, BackupPast? backup, KeySelection selection)
    : IChangeSink, IDisposable
{
    private const int TimesPerInquiry = 4096;

    public KeyTimelines Timelines { get; } = new();

    /// <summary>The keys of the API server, or null if the selection has no objects.</summary>
    public KubernetesRoot? Root { get; init; } = selection.Root;

    /// <summary>Whether events are read too. They are most of a cluster's changes.</summary>
    public bool IncludesEvents { get; init; }

    /// <summary>The key of the selected object, namespace or key, or null for a prefix or an unknown object.</summary>
    public ByteString? Subject => selection.Object is not null ? field ??= new ObjectLookup(selection, Timelines).Find()
        : selection.Namespace?.Key ?? (selection.IsPrefix ? null : selection.Key);

    /// <summary>The backup's part of the past of a running cluster, or null.</summary>
    public RecordedPast? Recorded { get; private set; }

    /// <summary>The chain with which the backup ends, if it was read without a cluster.</summary>
    public Chain? Newest { get; private set; }

    /// <summary>The revisions whose changes are missing, so that all earlier ones were dropped.</summary>
    public List<(long First, long Last)> Gaps { get; } = [];

    /// <summary>Reads the versions. <see cref="RecordedPast.ReadAsync"/> explains the arguments.</summary>
    public async Task ReadAsync(SinceArgument? since = null, DateTimeOffset now = default, Func<bool>? isEnough = null)
    {
        if (client is null)
        {
            Newest = await backup!.NewestAsync();
            await backup.ReadAsync(this);
            return;
        }

        var kv = new BulkKv(client);
        KeyRange range = await FindRangeAsync(kv);
        Recorded = backup is null ? null : new(client, backup, range, this);
        await (Recorded?.ReadAsync(since, now, isEnough) ?? ReadClusterAsync(kv, range));
        bool mayReadLease = Root is not null && (range == KeyRange.All || range == KeyRange.Prefix(Root.Prefix));
        await AddAsync(kv, mayReadLease ? [Root!.KeyOf(GarbageCollector.Lease)] : [], revision: 0);
        var members = new MemberTimes(client);
        foreach (long[] inquiry in Timelines.Keys.SelectMany(Timelines.RevisionsOf).Append(Timelines.CompactedAt)
            .Where(revision => revision >= Timelines.CompactedAt && Timelines.TimeOf(revision) is null).Distinct()
            .ToList().Chunk(TimesPerInquiry))
        {
            foreach ((long revision, DateTimeOffset? time) in inquiry.Zip(await members.TimesOfAsync(inquiry)))
            {
                if (time is { } known)
                {
                    Timelines.Times[revision] = known;
                }
            }
        }
    }

    /// <summary>Returns the selected keys, without their consequences.</summary>
    public IEnumerable<ByteString> SelectedKeys() => selection.Object is null
        ? Timelines.Keys.Where(key => selection.Contains(key.Span))
        : Subject is { } subject ? [subject] : [];

    /// <summary>Reads all versions, and returns the selected keys, with the consequences of an object.</summary>
    /// <exception cref="CommandException">The object is not known.</exception>
    public async Task<IReadOnlySet<ByteString>> RelatedKeysAsync()
    {
        await ReadAsync();
        if (selection.Object is null)
        {
            return SelectedKeys().ToHashSet();
        }

        var history = new ObjectHistory(Timelines, Root);
        ByteString subject = Subject ?? throw new CommandException(ExitCode.Error, UnknownObject());
        return history.LossesOf(subject).SelectMany(loss => new Consequences(history, loss.Start - 1).Of([subject]))
            .Append(subject).ToHashSet();
    }

    /// <summary>Says that the selected object was not found.</summary>
    public string UnknownObject() => $"no object {selection.Object} is known below {selection.Key.ToStringUtf8()}"
        + (Timelines.CompactedAt == 0 ? "" : $" since revision {Timelines.CompactedAt}")
        + (Timelines.CompactedAt > 0 && backup is null ? $". {BackupPast.Hint}" : "");

    public bool Wants(ReadOnlySpan<byte> key)
    {
        if (Root is null)
        {
            return selection.Contains(key);
        }

        ObjectPath path = Root.PathOf(key);
        return path.Resource.Length == 0 ? selection.Contains(key) || path.Namespace == selection.Namespace?.Name
            : !StoredObject.IsTransient(path) || path == GarbageCollector.Lease
                || (selection.Object is { } name ? path.Name == name.Name
                    : selection.Contains(key) && (IncludesEvents || path.Resource != BuiltInResource.Events));
    }

    public void Begin(long reached, long compactedAt)
    {
        Timelines.Clear();
        Timelines.CompactedAt = compactedAt;
        Gaps.AddRange(reached == 0 ? [] : [(reached + 1, compactedAt)]);
    }

    public void Add(KeyValue pair, DateTimeOffset? time) => Timelines.Add(pair, time);

    /// <inheritdoc/>
    public void Dispose() => Timelines.Dispose();

    /// <summary>Other API servers, as in OpenShift, keep objects of the same namespace under other prefixes.</summary>
    private async Task<KeyRange> FindRangeAsync(BulkKv kv)
    {
        KeyRange[] wider = Root is null ? [] : [KeyRange.All, KeyRange.Prefix(Root.Prefix)];
        foreach (KeyRange range in wider)
        {
            try
            {
                await kv.GetAsync(new() { Key = range.Start, RangeEnd = range.End, CountOnly = true });
                return range;
            }
            catch (RpcException e) when (e.Code == RpcStatusCode.PermissionDenied)
            {
                // The user may still read a narrower range.
            }
        }

        return selection.Range;
    }

    private async Task ReadClusterAsync(BulkKv kv, KeyRange range)
    {
        var past = new KeyPast(client!);
        await past.ScanAsync(range, onlyDeletions: false, change =>
        {
            if (Wants(change.Kv.Key.Span))
            {
                Timelines.Add(change.Kv);
            }
        });

        // A compaction keeps the values that were current at its revision, but a watch does not deliver them.
        Timelines.CompactedAt = past.CompactedAt;
        await AddAsync(kv, past.CompactedAt == 0 ? [] : [.. Timelines.Keys], past.CompactedAt);
        if (selection.Object is { } name)
        {
            var lookup = new ObjectLookup(selection, Timelines);
            if (name.BuiltIn is null)
            {
                await AddResourceAsync(BuiltInResource.Definitions, static _ => true);
            }

            foreach (string resource in lookup.Resources())
            {
                await AddResourceAsync(resource, lookup.HasName);
            }
        }
        else if (selection.Namespace is not null)
        {
            await foreach (KeyValue pair in new SelectionScan(kv, selection, past.Revision).ReadAsync()
                .Where(pair => Wants(pair.Key.Span)))
            {
                Timelines.Add(pair);
            }
        }
        else if (!selection.IsPrefix)
        {
            await AddAsync(kv, [selection.Key], past.Revision);
        }

        async Task AddResourceAsync(string resource, Func<ByteString, bool> isWanted) => await AddAsync(
            kv,
            await new PrefixScan(kv, Root!.Below(resource + "/"), past.Revision).PagesAsync(keysOnly: true)
                .SelectMany(static page => page).Select(static pair => pair.Key).Where(isWanted).ToListAsync(),
            past.Revision);
    }

    private async Task AddAsync(BulkKv kv, List<ByteString> keys, long revision)
    {
        foreach (ByteString[] batch in kv.Batches(keys, static key => key.Length))
        {
            RangeRequest[] reads = [.. batch.Select(key => new RangeRequest { Key = key, Revision = revision })];
            foreach (KeyValue pair in (await kv.ReadAsync(reads)).OfType<KeyValue>())
            {
                Timelines.Add(pair);
            }
        }
    }
}
