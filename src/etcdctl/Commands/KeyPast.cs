using Google.Protobuf;
using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.Client.Watch;
using Netcd.CommandLine.Commands;
using Netcd.Etcdctl.Session;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using Netcd.Restoring;
using Netcd.Rpc;
using Netcd.WebConsole.Answers;
using Netcd.WebConsole.Keys;

namespace Netcd.Etcdctl.Commands;

/// <summary>
/// Reads everything that the cluster remembers about keys since its last compaction. The console's
/// <see cref="KeyHistory"/> reads only the newest part, which is too little for a command that must finish its job.
/// </summary>
/// <param name="client">Makes the calls.</param>
internal sealed class KeyPast(EtcdClient client)
{
    private const long MaxHistoryBytes = 256 << 20;
    private const int BytesPerChange = 128;
    private static readonly TimeSpan ShortestTimeout = TimeSpan.FromMinutes(1);

    private readonly RevisionScan _scan = new(client, isNetcd: false)
    {
        Timeout = client.Options.RequestTimeout is { } limit && limit > ShortestTimeout ? limit : ShortestTimeout,
    };

    /// <summary>The revision of the last compaction, or 0 if there was none. Known after a scan.</summary>
    public long CompactedAt => _scan.CompactedAt;

    /// <summary>Returns the changes of a key, newest first. The oldest are dropped if they exceed 256 MB.</summary>
    /// <exception cref="CommandException">The scan timed out.</exception>
    public async Task<HistoryAnswer> ReadChangesAsync(ByteString key)
    {
        var changes = new Queue<KeyValue>();
        long bytes = 0;
        bool isComplete = true;
        await ScanAsync(new EtcdBytes(key), onlyDeletions: false, change =>
        {
            changes.Enqueue(change.Kv);
            for (bytes += SizeOf(change.Kv); bytes > MaxHistoryBytes; isComplete = false)
            {
                bytes -= SizeOf(changes.Dequeue());
            }
        });

        // A compaction keeps the value that was current at its revision, but a watch does not deliver it.
        KeyValue? kept = isComplete && CompactedAt > 0 ? await ReadAsync(key, CompactedAt) : null;
        IEnumerable<KeyValue> all = kept?.ModRevision < CompactedAt ? changes.Prepend(kept) : changes;
        return new HistoryAnswer(CompactedAt, [.. all.Reverse().Select(ChangeOf)], isComplete);
    }

    /// <summary>
    /// Reads a key at a revision. Returns null if it did not exist then or the revision is compacted.
    /// </summary>
    private async Task<KeyValue?> ReadAsync(ByteString key, long revision)
    {
        try
        {
            return (await client.Kv.GetAsync(new RangeRequest { Key = key, Revision = revision })).Kvs.FirstOrDefault();
        }
        catch (RpcException e) when (e.Code == RpcStatusCode.OutOfRange)
        {
            return null;
        }
    }

    private static long SizeOf(KeyValue pair) => BytesPerChange + pair.Key.Length + pair.Value.Length;

    private static ChangeAnswer ChangeOf(KeyValue pair) => pair.Version == 0
        ? new(pair.ModRevision, "delete", null, 0, null)
        : new(pair.ModRevision, "put", pair.Value.ToByteArray(), pair.Version, LeaseIds.ToText(pair.Lease));

    /// <summary>Passes on the changes of a range in their order.</summary>
    /// <exception cref="CommandException">The scan timed out, or the server canceled it.</exception>
    public async Task ScanAsync(KeyRange range, bool onlyDeletions, Action<Event> take)
    {
        var count = new RangeRequest { Key = range.Start, RangeEnd = range.End, CountOnly = true };
        long newest = (await client.Kv.GetAsync(count)).Header.Revision;
        bool isComplete;
        try
        {
            isComplete = await _scan.ReadAsync(range, 1, newest, onlyDeletions, Take, CancellationToken.None);
        }
        catch (WatchCanceledException e)
        {
            throw new CommandException(ExitCode.Error, ErrorText.Of(new RpcException(e.Code, e.Message)));
        }

        if (!isComplete)
        {
            throw new CommandException(
                ExitCode.Error,
                $"the cluster did not deliver its history within {_scan.Timeout.TotalSeconds:0} seconds. Nothing was "
                + "changed. Try again with a longer --command-timeout");
        }

        bool Take(Event change)
        {
            take(change);
            return true;
        }
    }
}
