using Google.Protobuf;
using Netcd.Core.Replication.Requests;
using Netcd.Core.State.Auth;
using Netcd.Core.State.Backend;
using Netcd.Core.State.Leases;
using Netcd.Protocol.Auth;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Internal;
using Netcd.Protocol.Rpc;

namespace Netcd.Core.Replication.Apply;

/// <summary>
/// Checks the permissions of an entry's user, and applies requests about users and roles. Apply loop only.
/// </summary>
internal sealed class AuthApplier(AuthStore store, Lessor lessor, IBackendWriter backend)
{
    private const int FirstPatchThatChecksRanges = 25;
    private const int FirstPatchThatLetsRootRevoke = 27;

    private static readonly Permission Everything = new() { PermType = Permission.Types.Type.Readwrite, RangeEnd = ByteString.CopyFrom(0) };

    /// <summary>
    /// Whether the root role is reported with access to all keys, as in etcd 3.6 and later. Earlier versions report
    /// only the permissions that were granted to it.
    /// </summary>
    public bool ShowsRightsOfRoot { get; init; }

    /// <summary>Returns the patch release of etcd 3.4 whose rules the other members follow, or null.</summary>
    public required Func<long?> Etcd34Patch { get; init; }

    /// <summary>
    /// Checks that the user named in an entry may make its request. The effect on the store depends only on the log, so
    /// it is the same on all members.
    /// </summary>
    /// <param name="request">The request in the entry.</param>
    /// <param name="isWaiting">Whether a caller on this member is waiting for the response.</param>
    public EtcdError Check(in InternalRequestView request, bool isWaiting)
    {
        AuthView view = store.View;
        if (view.IsEnabled && request.Kind == InternalRequestKind.LeaseRevoke
            && Etcd34Patch() < FirstPatchThatLetsRootRevoke)
        {
            long lease = LeaseRevokeRequest.Parser.ParseFrom(request.Body).ID;
            return RequestPermissions.LeaseKeys(view.PermitOf(request.Username, request.AuthRevision), lease, lessor);
        }

        return view.IsEnabled
            ? RequestPermissions.Entry(view.PermitOf(request.Username, request.AuthRevision), request.Kind, request.Body, lessor, skipsRanges: !isWaiting)
            : EtcdError.None;
    }

    /// <summary>Applies an auth request that passed <see cref="Check"/>.</summary>
    /// <param name="request">The request.</param>
    /// <param name="revision">The store revision for the response.</param>
    /// <param name="previousIndex">The index of the preceding entry.</param>
    public ApplyResult Apply(in InternalRequestView request, long revision, ulong previousIndex)
    {
        EtcdError error = Apply(request.Kind, request.Body, previousIndex, out IMessage? response);
        return new(error, revision, null, error == EtcdError.None ? response : null);
    }

    private EtcdError Apply(InternalRequestKind kind, ReadOnlySpan<byte> body, ulong previousIndex, out IMessage? response)
    {
        response = null;
        switch (kind)
        {
            case InternalRequestKind.AuthEnable:
                return store.Enable(backend);
            case InternalRequestKind.AuthDisable:
                store.Disable(backend);
                return EtcdError.None;
            case InternalRequestKind.AuthStatus:
                response = new AuthStatusResponse { Enabled = store.View.IsEnabled, AuthRevision = store.View.Revision };
                return EtcdError.None;
            case InternalRequestKind.Authenticate:
                InternalAuthenticateRequest login = InternalAuthenticateRequest.Parser.ParseFrom(body);
                EtcdError error = store.Authenticate(login.Name, login.SimpleToken, previousIndex, out string token);
                response = new AuthenticateResponse { Token = token };
                return error;
            case >= InternalRequestKind.AuthUserAdd and <= InternalRequestKind.AuthRoleList:
                return ApplyToUsers(kind, body, out response);
            default:
                return ApplyToRoles(kind, body, out response);
        }
    }

    private EtcdError ApplyToUsers(InternalRequestKind kind, ReadOnlySpan<byte> body, out IMessage? response)
    {
        response = null;
        switch (kind)
        {
            case InternalRequestKind.AuthUserAdd:
                return store.AddUser(AuthUserAddRequest.Parser.ParseFrom(body), backend);
            case InternalRequestKind.AuthUserDelete:
                return store.DeleteUser(AuthUserDeleteRequest.Parser.ParseFrom(body).Name, backend);
            case InternalRequestKind.AuthUserChangePassword:
                return store.ChangePassword(AuthUserChangePasswordRequest.Parser.ParseFrom(body), backend);
            case InternalRequestKind.AuthUserGrantRole:
                AuthUserGrantRoleRequest grant = AuthUserGrantRoleRequest.Parser.ParseFrom(body);
                return store.GrantRole(grant.User, grant.Role, backend);
            case InternalRequestKind.AuthUserRevokeRole:
                AuthUserRevokeRoleRequest revoke = AuthUserRevokeRoleRequest.Parser.ParseFrom(body);
                return store.RevokeRole(revoke.Name, revoke.Role, backend);
            case InternalRequestKind.AuthUserGet:
                if (store.View.Find(AuthUserGetRequest.Parser.ParseFrom(body).Name) is not { } user)
                {
                    return EtcdError.UserNotFound;
                }

                response = new AuthUserGetResponse { Roles = { user.Stored.Roles } };
                return EtcdError.None;
            case InternalRequestKind.AuthUserList:
                response = new AuthUserListResponse { Users = { store.Users } };
                return EtcdError.None;
            default:
                response = new AuthRoleListResponse { Roles = { store.Roles } };
                return EtcdError.None;
        }
    }

    private EtcdError ApplyToRoles(InternalRequestKind kind, ReadOnlySpan<byte> body, out IMessage? response)
    {
        response = null;
        switch (kind)
        {
            case InternalRequestKind.AuthRoleAdd:
                return store.AddRole(AuthRoleAddRequest.Parser.ParseFrom(body).Name, backend);
            case InternalRequestKind.AuthRoleDelete:
                return store.DeleteRole(AuthRoleDeleteRequest.Parser.ParseFrom(body).Role, backend);
            case InternalRequestKind.AuthRoleGrantPermission:
                bool checksRange = Etcd34Patch() is null or >= FirstPatchThatChecksRanges;
                return store.GrantPermission(
                    AuthRoleGrantPermissionRequest.Parser.ParseFrom(body), checksRange, backend);
            case InternalRequestKind.AuthRoleRevokePermission:
                return store.RevokePermission(AuthRoleRevokePermissionRequest.Parser.ParseFrom(body), backend);
            default:
                if (store.FindRole(AuthRoleGetRequest.Parser.ParseFrom(body).Role) is not { } role)
                {
                    return EtcdError.RoleNotFound;
                }

                response = ShowsRightsOfRoot && role.Name.ToStringUtf8() == AuthCaller.Root ? new AuthRoleGetResponse { Perm = { Everything } } : new AuthRoleGetResponse { Perm = { role.KeyPermission } };
                return EtcdError.None;
        }
    }
}
