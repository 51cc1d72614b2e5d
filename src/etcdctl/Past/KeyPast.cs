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
using Netcd.WebConsole.Keys;

namespace Netcd.Etcdctl.Past;

/// <summary>
/// Reads everything that the cluster remembers about keys since its last compaction. The console's
/// <see cref="KeyHistory"/> reads only the newest part, which is too little for a command that must finish its job.
/// </summary>
/// <param name="client">Makes the calls.</param>
internal sealed class KeyPast(EtcdClient client)
{
    private static readonly TimeSpan ShortestTimeout = TimeSpan.FromMinutes(1);

    private readonly RevisionScan _scan = new(client, isNetcd: false)
    {
        Timeout = client.Options.RequestTimeout is { } limit && limit > ShortestTimeout ? limit : ShortestTimeout,
    };

    /// <summary>The revision of the last compaction, or 0 if there was none. Known after a scan.</summary>
    public long CompactedAt => _scan.CompactedAt;

    /// <summary>The revision at which the last scan ended.</summary>
    public long Revision { get; private set; }

    /// <summary>Collects the changes of a key.</summary>
    /// <exception cref="CommandException">The scan timed out.</exception>
    public async Task ReadChangesAsync(ByteString key, KeyChanges changes)
    {
        await ScanAsync(new EtcdBytes(key), onlyDeletions: false, change => changes.Add(change.Kv, null));
        changes.CompactedAt = CompactedAt;
        changes.Kept = await _scan.ReadInitialAsync(key, from: 1, CancellationToken.None);
    }

    /// <summary>Passes on the changes of a range in their order, beginning with a revision.</summary>
    /// <exception cref="CommandException">The scan timed out, or the server canceled it.</exception>
    public async Task ScanAsync(KeyRange range, bool onlyDeletions, Action<Event> take, long from = 1)
    {
        var count = new RangeRequest { Key = range.Start, RangeEnd = range.End, CountOnly = true };
        Revision = (await client.Kv.GetAsync(count)).Header.Revision;
        bool isComplete;
        try
        {
            isComplete = from > Revision
                || await _scan.ReadAsync(range, from, Revision, onlyDeletions, Take, CancellationToken.None);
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
