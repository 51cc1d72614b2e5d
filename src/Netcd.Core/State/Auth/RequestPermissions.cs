using Netcd.Core.State.Leases;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.State.Auth;

/// <summary>
/// Which permissions a request needs: for exactly the ranges it will execute, in a transaction for both branches and everything
/// nested. Any thread; entries are checked again on the apply loop.
/// </summary>
internal static class RequestPermissions
{
    /// <summary>Whether a request is about users, roles or logins.</summary>
    public static bool IsAuthRequest(InternalRequestKind kind) => kind is >= InternalRequestKind.AuthEnable and <= InternalRequestKind.AuthRoleRevokePermission;

    /// <summary>Any request that goes through the log.</summary>
    /// <param name="permit">What its caller may do.</param>
    /// <param name="kind">What it is.</param>
    /// <param name="body">The encoded request.</param>
    /// <param name="lessor">Knows the keys of leases.</param>
    /// <param name="skipsRanges">Whether what a transaction reads itself, not in a nested one, is left out.</param>
    public static EtcdError Entry(in Permit permit, InternalRequestKind kind, ReadOnlySpan<byte> body, Lessor lessor, bool skipsRanges = false)
    {
        switch (kind)
        {
            case InternalRequestKind.Put when PutRequestView.TryParse(body, out PutRequestView put):
                return Put(permit, put, lessor);
            case InternalRequestKind.Range when RangeRequestView.TryParse(body, out RangeRequestView range):
                return permit.Read(range.Key, range.RangeEnd);
            case InternalRequestKind.DeleteRange when DeleteRangeRequestView.TryParse(body, out DeleteRangeRequestView delete):
                return DeleteRange(permit, delete);
            case InternalRequestKind.Txn when TxnRequestView.TryParse(body, out TxnRequestView txn):
                using (txn)
                {
                    return Txn(permit, txn, lessor, skipsRanges);
                }

            case InternalRequestKind.LeaseRevoke:
                return LeaseWrites(permit, LeaseRevokeRequest.Parser.ParseFrom(body).ID, lessor);
            case InternalRequestKind.AuthUserGet:
                return permit.SeeUser(AuthUserGetRequest.Parser.ParseFrom(body).Name);
            case InternalRequestKind.AuthRoleGet:
                return permit.SeeRole(AuthRoleGetRequest.Parser.ParseFrom(body).Role);
            case InternalRequestKind.Authenticate or InternalRequestKind.AuthStatus:
                return EtcdError.None;
            default:
                return IsAuthRequest(kind) ? permit.Admin : EtcdError.None;
        }
    }

    /// <summary>A put: WRITE on the key; READ for the previous pair; WRITE on all keys of the lease it joins, else it could not be revoked any more.</summary>
    public static EtcdError Put(in Permit permit, in PutRequestView request, Lessor lessor)
    {
        EtcdError error = permit.Write(request.Key, default);
        if (error == EtcdError.None)
        {
            error = LeaseWrites(permit, request.Lease, lessor);
        }

        return error == EtcdError.None && request.PrevKv ? permit.Read(request.Key, default) : error;
    }

    /// <summary>A delete: WRITE on the range; READ for the previous pairs.</summary>
    public static EtcdError DeleteRange(in Permit permit, in DeleteRangeRequestView request)
    {
        EtcdError error = permit.Write(request.Key, request.RangeEnd);
        return error == EtcdError.None && request.PrevKv ? permit.Read(request.Key, request.RangeEnd) : error;
    }

    /// <summary>A transaction: READ for every compare, and what each operation of either branch needs. The depth is bounded by the parser.</summary>
    public static EtcdError Txn(in Permit permit, in TxnRequestView request, Lessor lessor) => Txn(permit, request, lessor, skipsRanges: false);

    private static EtcdError Txn(in Permit permit, in TxnRequestView request, Lessor lessor, bool skipsRanges)
    {
        foreach (CompareView compare in request.Compares)
        {
            EtcdError error = permit.Read(compare.Key, compare.RangeEnd);
            if (error != EtcdError.None)
            {
                return error;
            }
        }

        EtcdError success = Branch(permit, request.Success, lessor, skipsRanges);
        return success == EtcdError.None ? Branch(permit, request.Failure, lessor, skipsRanges) : success;
    }

    /// <summary>The end or renewal of a lease: WRITE on all its keys, or root.</summary>
    public static EtcdError LeaseWrites(in Permit permit, long leaseId, Lessor lessor) =>
        leaseId == 0 || permit.Admin == EtcdError.None ? EtcdError.None : LeaseKeys(permit, leaseId, lessor);

    /// <summary>WRITE on all keys of a lease, for which even root needs current credentials.</summary>
    public static EtcdError LeaseKeys(in Permit permit, long leaseId, Lessor lessor)
    {
        foreach (ReadOnlyMemory<byte> key in lessor.Keys(leaseId))
        {
            EtcdError error = permit.Write(key.Span, default);
            if (error != EtcdError.None)
            {
                return error;
            }
        }

        return EtcdError.None;
    }

    /// <summary>A look at the keys of a lease: READ on all of them, or root.</summary>
    public static EtcdError LeaseReads(in Permit permit, long leaseId, Lessor lessor)
    {
        if (permit.Admin == EtcdError.None)
        {
            return EtcdError.None;
        }

        foreach (ReadOnlyMemory<byte> key in lessor.Keys(leaseId))
        {
            EtcdError error = permit.Read(key.Span, default);
            if (error != EtcdError.None)
            {
                return error;
            }
        }

        return EtcdError.None;
    }

    private static EtcdError Branch(in Permit permit, RequestOpEnumerator operations, Lessor lessor, bool skipsRanges)
    {
        foreach (RequestOpView operation in operations)
        {
            EtcdError error = operation.Kind switch
            {
                RequestOpKind.Range when skipsRanges => EtcdError.None,
                RequestOpKind.Range => permit.Read(operation.Range.Key, operation.Range.RangeEnd),
                RequestOpKind.Put => Put(permit, operation.Put, lessor),
                RequestOpKind.DeleteRange => DeleteRange(permit, operation.DeleteRange),
                RequestOpKind.Txn => Txn(permit, operation.Txn, lessor),
                _ => EtcdError.None,
            };
            if (error != EtcdError.None)
            {
                return error;
            }
        }

        return EtcdError.None;
    }
}
