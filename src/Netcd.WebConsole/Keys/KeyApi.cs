using Google.Protobuf;
using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using Netcd.Restoring;
using Netcd.Restoring.Kubernetes;
using Netcd.Rpc;
using Netcd.WebConsole.Answers;
using Netcd.WebConsole.Cluster;
using Netcd.WebConsole.Http;
using Netcd.WebConsole.Sessions;
using Netcd.WebConsole.Values;

namespace Netcd.WebConsole.Keys;

/// <summary>Reads, writes and deletes single keys with the rights of a viewer.</summary>
/// <param name="viewer">The viewer.</param>
internal sealed class KeyApi(Viewer viewer)
{
    private readonly KvClient _kv = viewer.Client.Kv;

    /// <summary>Reads a key.</summary>
    /// <param name="key">The key.</param>
    /// <param name="revision">The revision to read at, or 0 for the newest.</param>
    /// <param name="reveals">Whether to decode the data of a Kubernetes Secret.</param>
    /// <param name="cancellation">Cancels the read.</param>
    /// <returns>The key, or null if it does not exist.</returns>
    /// <exception cref="RpcException">The member does not respond, or the user may not read the key.</exception>
    public async Task<KeyAnswer?> ReadAsync(ByteString key, long revision, bool reveals, CancellationToken cancellation)
    {
        var reader = new KeyReader(viewer.Client);
        RangeResponse found = await reader.GetAsync(new RangeRequest { Key = key, Revision = revision }, cancellation);
        if (found.Kvs is not [KeyValue pair])
        {
            return null;
        }

        byte[] value = pair.Value.ToByteArray();
        return new KeyAnswer(key.ToByteArray(), value, pair.CreateRevision, pair.ModRevision, pair.Version)
        {
            ModifiedAt = viewer.Insight?.TimeOf(pair.ModRevision)?.ToUnixTimeMilliseconds(),
            IsWatched = viewer.Insight?.WatchersOf(key.Span),
            Decoded = KubernetesValue.Decode(value, reveals),
            Lease = pair.Lease == 0 ? null : await DescribeAsync(pair.Lease, cancellation),
            IsLocal = reader.IsLocal,
        };
    }

    /// <summary>Writes a key if it is still as the viewer has seen it.</summary>
    /// <returns>The revision; null: the key is not as expected.</returns>
    /// <exception cref="ConsoleException">The request makes no sense.</exception>
    /// <exception cref="RpcException">The cluster does not answer, or the key is not for this user.</exception>
    public async Task<long?> WriteAsync(PutKeyRequest request, ulong? maxRequestBytes, CancellationToken cancellation)
    {
        if (request.Key is not { Length: > 0 } key)
        {
            throw ConsoleException.Invalid("The key is empty.", "A key needs at least one byte.");
        }

        long lease = LeaseIds.Parse(request.Lease);
        if (request.IsRestore)
        {
            await RequireRestorableAsync(ByteString.CopyFrom(key), request.Value ?? [], lease, cancellation);
        }

        // Naming a lease needs the permission to write all of its keys, but leaving it as it is does not.
        var read = new RangeRequest { Key = ByteString.CopyFrom(key) };
        bool keepsLease = lease != 0 && request.IfRevision > 0
            && (await _kv.GetAsync(read, cancellation)).Kvs is [var current]
            && current.Lease == lease;
        RequestOp put = Operation.Put(key, request.Value ?? [], keepsLease ? 0 : lease);
        put.RequestPut.IgnoreLease = keepsLease;
        try
        {
            TxnResponse answer = await If(key, request.IfRevision).Then(put).CommitAsync(cancellation);
            return answer.Succeeded ? answer.Header.Revision : null;
        }
        catch (RpcException e) when (e.Message == EtcdError.LeaseNotFound.Message())
        {
            throw new ConsoleException(
                410,
                "leaseExpired",
                $"The lease {lease:x} has ended or never existed, so nothing was written.",
                "Enter another lease, or write the key without one. It will then never expire.");
        }
        catch (RpcException e) when (BulkKv.IsTooLarge(e))
        {
            string limit = maxRequestBytes is { } bytes
                ? $"This member accepts requests of up to {bytes} bytes"
                : "By default, a server accepts requests of up to 1572864 bytes";
            throw new ConsoleException(
                413,
                "invalid",
                $"The value is too large: it has {request.Value?.Length ?? 0} bytes.",
                $"{limit}, including the key. Use a smaller value, or raise the server's --max-request-bytes.");
        }
    }

    /// <summary>Deletes a key if it is still as the viewer has seen it.</summary>
    /// <returns>Null: the key is not as expected.</returns>
    /// <exception cref="RpcException">The cluster does not answer, or the key is not for this user.</exception>
    public async Task<DeletedAnswer?> DeleteAsync(ByteString key, long? ifRevision, CancellationToken cancellation)
    {
        TxnResponse answer = await If(key, ifRevision).Then(Operation.Delete(new EtcdBytes(key))).CommitAsync(cancellation);
        return answer.Succeeded ? new DeletedAnswer(answer.Header.Revision, answer.Responses[0].ResponseDeleteRange.Deleted) : null;
    }

    private async Task RequireRestorableAsync(ByteString key, byte[] value, long lease, CancellationToken cancellation)
    {
        var kv = new BulkKv(viewer.Client, cancellation);
        using var past = new PastKeys(new(int.MaxValue));
        past.Add(new() { Key = key, Value = ByteString.CopyFrom(value) });
        var objects = new ObjectWrites(kv, past);
        await objects.AddAsync([new PlannedWrite(0, lease, 0)]);
        RestoreCall.RequireLasting(objects);
        if ((await new LeaseRule(kv).ResolveAsync(key, lease)).IsExpired)
        {
            throw LeaseRule.IsLock(key, lease)
                ? ConsoleException.Invalid(
                    "This key belonged to a lock or an election, so it is not restored.",
                    "No client would release it, and it would block the others. A client must acquire the lock again.")
                : new ConsoleException(
                    410,
                    "leaseExpired",
                    "The lease of this key has ended, so it was not restored.",
                    "You can restore it without a lease, but it will then never expire.");
        }
    }

    private TxnBuilder If(EtcdBytes key, long? revision) =>
        revision is { } expected ? _kv.Txn().If(Condition.Unchanged(key, expected)) : _kv.Txn();

    private async Task<LeaseAnswer> DescribeAsync(long id, CancellationToken cancellation)
    {
        // The keys of a lease are denied if any one of them is not readable.
        bool listsKeys = (await viewer.Access.ReadAsync(cancellation)).Covers(KeyRange.All);
        try
        {
            if (await Quorum.TryAsync(viewer.Client, ReadLeaseAsync, cancellation) is { TTL: >= 0 } lease)
            {
                return new(LeaseIds.ToText(id)!, lease.GrantedTTL, lease.TTL, listsKeys ? lease.Keys.Count : null);
            }
        }
        catch (RpcException e) when (e.Code is RpcStatusCode.PermissionDenied or RpcStatusCode.NotFound)
        {
            // The key is still worth showing.
        }

        return new LeaseAnswer(LeaseIds.ToText(id)!, null, null, null);

        Task<LeaseTimeToLiveResponse> ReadLeaseAsync(CancellationToken token) =>
            viewer.Client.Leases.TimeToLiveAsync(id, listsKeys, token);
    }
}
