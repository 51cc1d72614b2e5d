using System.Security.Cryptography;
using Google.Protobuf;
using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.CommandLine.Commands;
using Netcd.Etcdctl.Past;
using Netcd.Etcdctl.Session;
using Netcd.Primitives.GoText;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Etcdctl.Commands;

/// <summary>Deletes a mirror's copies of the keys that the source deleted while no mirror was running.</summary>
/// <remarks>
/// The destination may have keys of its own. A key therefore goes only if the source's history shows its deletion, and
/// does not show that the source never had its value.
/// </remarks>
internal sealed class MirrorLeftovers(
    EtcdClient source, EtcdClient destination, EtcdBytes prefix, EtcdBytes destinationPrefix, Action<string> warn)
{
    private const int MaxListedKeys = 10;

    // The destination's keys that the source has not shown yet, without their prefix.
    private readonly Dictionary<ByteString, Leftover> _keys = [];

    /// <summary>Reads the destination. Call it before the first copy.</summary>
    public async Task ReadAsync()
    {
        KeyRange range = KeyRange.Prefix(destinationPrefix);
        try
        {
            await foreach (RangeResponse page in
                destination.Kv.PagesAsync(new RangeRequest { Key = range.Start, RangeEnd = range.End }))
            {
                foreach (KeyValue pair in page.Kvs)
                {
                    _keys[Without(destinationPrefix, pair.Key)] = new(pair.ModRevision, DigestOf(pair));
                }
            }
        }
        catch (RpcException e) when (e.Code == RpcStatusCode.PermissionDenied)
        {
            warn($"Warning: cannot read the destination, so it keeps keys that were deleted: {ErrorText.Of(e)}");
        }
    }

    /// <summary>Notes a key that the source has.</summary>
    public void OnCopied(ByteString key) => _keys.Remove(Without(prefix, key));

    /// <summary>Deletes what the source had deleted by the revision of the first copy, and names the rest.</summary>
    public async Task DeleteAsync(long revision)
    {
        if (_keys.Count == 0)
        {
            return;
        }

        try
        {
            await new KeyPast(source).ScanAsync(KeyRange.Prefix(prefix), onlyDeletions: false, Note);
        }
        catch (CommandException e)
        {
            warn($"Warning: the source's history was not read completely: {e.Message}");
        }

        List<ByteString> kept = [];
        foreach ((ByteString name, Leftover leftover) in _keys)
        {
            EtcdBytes key = destinationPrefix.Append(name);
            Compare isUnchanged = Condition.ModRevision(key, Compare.Types.CompareResult.Equal, leftover.Revision);
            if (!leftover.IsDeleted
                || !(await destination.Kv.Txn().If(isUnchanged).Then(Operation.Delete(key)).CommitAsync()).Succeeded)
            {
                kept.Add(key.Bytes);
            }
        }

        _keys.Clear();
        _keys.TrimExcess();
        if (kept.Count > 0)
        {
            warn($"Kept {kept.Count} of the destination's keys that the source lacks, because they may have been "
                + "written there directly: "
                + string.Join(", ", kept.Take(MaxListedKeys).Select(static key => GoQuote.Quote(key.Span))));
        }

        void Note(Event change)
        {
            if (change.Kv.ModRevision <= revision && _keys.TryGetValue(Without(prefix, change.Kv.Key), out var key))
            {
                // If the first change is no creation, the values before it are compacted.
                bool isPut = change.Type == Event.Types.EventType.Put;
                key.MayBeCopy |= (!key.HasHistory && change.Kv.Version != 1)
                    || (isPut && DigestOf(change.Kv) == key.Digest);
                key.HasHistory = true;
                key.IsDeleted = !isPut && key.MayBeCopy;
            }
        }
    }

    private static ByteString Without(EtcdBytes start, ByteString key) => ByteString.CopyFrom(key.Span[start.Length..]);

    private static UInt128 DigestOf(KeyValue pair) => BitConverter.ToUInt128(SHA256.HashData(pair.Value.Span));

    private sealed record Leftover(long Revision, UInt128 Digest)
    {
        public bool HasHistory { get; set; }

        public bool MayBeCopy { get; set; }

        public bool IsDeleted { get; set; }
    }
}
