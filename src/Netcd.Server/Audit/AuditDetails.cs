using Google.Protobuf;
using Netcd.Primitives.Protobuf;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Rpc;
using Netcd.Protocol.Sharing;

namespace Netcd.Server.Audit;

/// <summary>What the audit log shows of each RPC. Fields are picked one by one, so that no password can get in.</summary>
internal static class AuditDetails
{
    /// <summary>The kind of an RPC by its name; null for those that are never kept. One that is not known counts as administration.</summary>
    public static string? KindOf(string rpc) => rpc switch
    {
        "LeaseKeepAlive" => null,
        "Put" or "DeleteRange" or "Txn" or "LeaseGrant" or "LeaseRevoke" or "Lock" or "Unlock" or "Campaign" or "Proclaim" or "Resign" => AuditEvent.Writes,
        "Range" or "RangeStream" or "Watch" or "LeaseTimeToLive" or "LeaseLeases" or "Leader" or "Observe" or "MemberList" or "Status" or "Hash" or "HashKV"
            or "AuthStatus" or "UserGet" or "UserList" or "RoleGet" or "RoleList"
            or "Usage" or "Load" or "Inspect" => AuditEvent.Reads,
        _ => AuditEvent.Admin,
    };

    /// <summary>Adds what an answer tells.</summary>
    public static void AddResponse(AuditEvent line, ReadOnlySpan<byte> response)
    {
        line.Revision = (long)ProtoReader.NumberIn(BytesIn(response, 1).Span, ResponseHeader.RevisionFieldNumber);
        if (line.Request == "Txn")
        {
            line.Succeeded = ProtoReader.NumberIn(response, TxnResponse.SucceededFieldNumber) != 0;
        }
        else if (line.Request == "DeleteRange")
        {
            line.Deleted = (long)ProtoReader.NumberIn(response, DeleteRangeResponse.DeletedFieldNumber);
        }
        else if (line.Request == "LeaseGrant")
        {
            line.Details.Add(("lease", $"{ProtoReader.NumberIn(response, LeaseGrantResponse.IDFieldNumber):x}"));
        }
    }

    /// <summary>Adds what a request tells; after the answer, which says what a transaction has done.</summary>
    public static void AddRequest(AuditEvent line, ReadOnlySpan<byte> request)
    {
        try
        {
            AddKeys(line, request);
            line.Details.AddRange(DetailsOf(line.Request, request));
        }
        catch (InvalidProtocolBufferException)
        {
            // The outcome says that it was malformed.
        }
    }

    private static void AddKeys(AuditEvent line, ReadOnlySpan<byte> request)
    {
        switch (line.Request)
        {
            case "Put":
                AddOperation(line, "put", request);
                break;
            case "DeleteRange":
                AddOperation(line, "delete", request);
                break;
            case "Range" or "RangeStream":
                AddOperation(line, "get", request);
                break;
            case "Txn" when TxnRequestView.TryParse(request, out TxnRequestView txn):
                using (txn)
                {
                    line.Kind = AuditEvent.Reads;
                    AddTransaction(line, txn, line.Succeeded);
                }

                break;
            case "Watch" when WatchRequest.Parser.ParseFrom(request).CreateRequest is { } watch:
                line.Keys.Add(("watch", watch.Key, watch.RangeEnd, null));
                break;
            case "RoleGrantPermission" when AuthRoleGrantPermissionRequest.Parser.ParseFrom(request).Perm is { } permission:
                line.Keys.Add((permission.PermType.ToString().ToLowerInvariant(), permission.Key, permission.RangeEnd, null));
                break;
            case "RoleRevokePermission" when AuthRoleRevokePermissionRequest.Parser.ParseFrom(request) is var revoked:
                line.Keys.Add(("revoke", revoked.Key, revoked.RangeEnd, null));
                break;
            case "Alarm" when AlarmRequest.Parser.ParseFrom(request).Action == AlarmRequest.Types.AlarmAction.Get:
                line.Kind = AuditEvent.Reads;
                break;
        }
    }

    /// <summary>Most requests name their subject in field 1.</summary>
    private static (string, string)[] DetailsOf(string rpc, ReadOnlySpan<byte> request) => rpc switch
    {
        "Authenticate" or "UserAdd" or "UserGet" or "UserDelete" or "UserChangePassword" or "Lock" or "Unlock" or "Campaign" or "Leader" or "Observe" => [("name", TextIn(request, 1))],
        "Proclaim" or "Resign" => [("name", TextIn(BytesIn(request, 1).Span, 1))],
        "UserGrantRole" or "UserRevokeRole" => [("name", TextIn(request, 1)), ("role", TextIn(request, 2))],
        "RoleAdd" or "RoleGet" or "RoleDelete" or "RoleGrantPermission" or "RoleRevokePermission" => [("role", TextIn(request, 1))],
        "LeaseRevoke" or "LeaseTimeToLive" => [("lease", $"{ProtoReader.NumberIn(request, 1):x}")],
        "MemberRemove" or "MemberPromote" or "MoveLeader" => [("member", $"{ProtoReader.NumberIn(request, 1):x}")],
        "MemberAdd" => [("peer_urls", string.Join(',', MemberAddRequest.Parser.ParseFrom(request).PeerURLs))],
        "MemberUpdate" when MemberUpdateRequest.Parser.ParseFrom(request) is var update => [("member", $"{update.ID:x}"), ("peer_urls", string.Join(',', update.PeerURLs))],
        "Usage" => [("prefix", TextIn(request, 1))],
        "Throttle" when ThrottleRequest.Parser.ParseFrom(request).Throttle is { } throttle =>
        [
            throttle.User.Length > 0 ? ("name", throttle.User) : ("client_address", throttle.Address),
            ("rate", $"{throttle.Rate}"), ("milliseconds", $"{throttle.Milliseconds}"),
        ],
        "Compact" => [("up_to", $"{CompactionRequest.Parser.ParseFrom(request).Revision}")],
        "Alarm" when AlarmRequest.Parser.ParseFrom(request) is var alarm => [("action", $"{alarm.Action}"), ("alarm", $"{alarm.Alarm}")],
        "Downgrade" when DowngradeRequest.Parser.ParseFrom(request) is var downgrade => [("action", $"{downgrade.Action}"), ("version", downgrade.Version)],
        _ => [],
    };

    /// <summary>Adds the comparisons and the branch that ran; both branches where that is not known.</summary>
    private static void AddTransaction(AuditEvent line, in TxnRequestView txn, bool? succeeded)
    {
        foreach (CompareView compare in txn.Compares)
        {
            line.Keys.Add(("compare", ByteString.CopyFrom(compare.Key), ByteString.CopyFrom(compare.RangeEnd), null));
        }

        foreach (bool branch in succeeded is { } known ? [known] : (bool[])[true, false])
        {
            foreach (RequestOpView operation in txn.Branch(branch))
            {
                if (operation.Kind == RequestOpKind.Txn)
                {
                    AddTransaction(line, operation.Txn, null);
                }
                else
                {
                    AddOperation(line, operation.Kind switch { RequestOpKind.Put => "put", RequestOpKind.DeleteRange => "delete", _ => "get" }, operation.Body);
                }
            }
        }
    }

    /// <summary>Field 1 is the key, field 2 the value of a put or else the end of the range.</summary>
    private static void AddOperation(AuditEvent line, string operation, ReadOnlySpan<byte> request)
    {
        line.Kind = operation == "get" ? line.Kind : AuditEvent.Writes;
        line.Keys.Add(operation == "put" ? (operation, BytesIn(request, 1), ByteString.Empty, BytesIn(request, 2)) : (operation, BytesIn(request, 1), BytesIn(request, 2), null));
    }

    private static string TextIn(ReadOnlySpan<byte> message, int field) => BytesIn(message, field).ToStringUtf8();

    /// <summary>Of a field that is given twice the last counts, as for those who carry the request out.</summary>
    private static ByteString BytesIn(ReadOnlySpan<byte> message, int field)
    {
        ByteString found = ByteString.Empty;
        var reader = new ProtoReader(message);
        while (reader.Next())
        {
            if (reader.Field == field)
            {
                found = ByteString.CopyFrom(reader.Bytes());
            }
            else
            {
                reader.Skip();
            }
        }

        return found;
    }
}
