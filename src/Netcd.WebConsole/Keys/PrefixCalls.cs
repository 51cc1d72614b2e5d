using Google.Protobuf;
using Netcd.Client.Kv;
using Netcd.Diagnosis.Answers;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using Netcd.WebConsole.Answers;
using Netcd.WebConsole.Http;
using Netcd.WebConsole.Sessions;

namespace Netcd.WebConsole.Keys;

/// <summary>The calls that export and delete all keys with a prefix.</summary>
internal static class PrefixCalls
{
    private const int MaxPageKeys = 5_000;
    private const int MaxPageBytes = 4 << 20;

    /// <summary>A range request has no size limit, so only a small count bounds the memory for large values.</summary>
    private const int KeysPerBatch = 32;

    /// <summary>Handles <c>GET export</c>.</summary>
    public static async Task<IAnswer> ExportAsync(ConsoleExchange exchange, Viewer viewer)
    {
        var query = new Query(exchange.Query);
        CancellationToken aborted = exchange.Aborted;
        IReadOnlyList<KeyRange> ranges = (await viewer.Access.ReadAsync(aborted)).RangesOf(query.Bytes("prefix"));
        long revision = query.Number("revision") ?? 0;
        int limit = query.Limit(MaxPageKeys, MaxPageKeys);
        var reader = new KeyReader(viewer.Client);
        var keys = new List<ExportedKey>();
        long bytes = 0;
        await foreach (KeyValue pair in KeyScan.ReadAsync(ranges, query.Bytes("after"), ReadAsync, aborted))
        {
            if (keys.Count == limit || bytes >= MaxPageBytes)
            {
                return new ExportAnswer(revision, keys, keys[^1].Key, reader.IsLocal);
            }

            bytes += pair.Key.Length + pair.Value.Length;
            string? lease = LeaseIds.ToText(pair.Lease);
            keys.Add(new ExportedKey(pair.Key.ToByteArray(), pair.Value.ToByteArray(), pair.ModRevision, lease));
        }

        return new ExportAnswer(revision, keys, null, reader.IsLocal);

        async Task<RangeResponse> ReadAsync(RangeRequest range)
        {
            (range.Limit, range.Revision) = (KeysPerBatch, revision);
            RangeResponse page = await reader.GetAsync(range, aborted);
            revision = revision == 0 ? page.Header.Revision : revision;
            return page;
        }
    }

    /// <summary>Handles <c>DELETE keys</c>. It deletes nothing if a key was written after the user's review.</summary>
    public static async ValueTask DeleteAsync(ConsoleExchange exchange, Viewer viewer)
    {
        var query = new Query(exchange.Query);
        ByteString prefix = query.NeededBytes("prefix");
        long reviewed = query.Number("ifRevision") is > 0 and < long.MaxValue and var revision
            ? revision
            : throw ConsoleException.Invalid("ifRevision is missing.", "Send the revision that GET keys returned.");
        var range = KeyRange.Prefix(prefix);
        var isUnchanged = new Compare
        {
            Key = range.Start,
            RangeEnd = range.End,
            Target = Compare.Types.CompareTarget.Mod,
            Result = Compare.Types.CompareResult.Less,
            ModRevision = reviewed + 1,
        };
        TxnResponse result =
            await viewer.Client.Kv.Txn().If(isUnchanged).Then(Operation.Delete(range)).CommitAsync(exchange.Aborted);
        if (!result.Succeeded)
        {
            throw new ConsoleException(
                409, "conflict", "Keys with this prefix have changed, so nothing was deleted.", "Review them again.");
        }

        long deleted = result.Responses[0].ResponseDeleteRange.Deleted;
        await exchange.WriteAsync(new DeletedAnswer(result.Header.Revision, deleted));
    }
}
