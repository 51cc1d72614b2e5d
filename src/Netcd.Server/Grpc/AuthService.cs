using Google.Protobuf;
using Netcd.Core.Api;
using Netcd.Core.Replication.Requests;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.State.Auth;
using Netcd.Protocol.Auth;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Rpc.Calls;
using Netcd.Server.Calls;

namespace Netcd.Server.Grpc;

/// <summary><c>etcdserverpb.Auth</c>.</summary>
internal sealed class AuthService(
    AuthApi auth, CallerAuthenticator callers, ResponseWriter responses, CallScheduling scheduling)
{
    public void Register(RpcServiceTable table)
    {
        table.Unary("/etcdserverpb.Auth/Authenticate", AuthenticateRequest.Parser, (call, request) =>
            responses.CompleteAsync<AuthenticateResponse>(
                call, auth.LogInAsync(request, scheduling.OriginOf(call)), static (r, h) => r.Header = h));
        table.Unary("/etcdserverpb.Auth/AuthStatus", AuthStatusRequest.Parser, (call, _) =>
            responses.CompleteAsync<AuthStatusResponse>(
                call, auth.StatusAsync(callers.CredentialsOf(call)), static (r, h) => r.Header = h));
        Add<AuthUserAddRequest, AuthUserAddResponse>(table, "UserAdd", InternalRequestKind.AuthUserAdd, AuthUserAddRequest.Parser, static (r, h) => r.Header = h);
        table.Unary(
            "/etcdserverpb.Auth/UserChangePassword", AuthUserChangePasswordRequest.Parser, ChangePasswordAsync);

        Add<AuthEnableRequest, AuthEnableResponse>(table, "AuthEnable", InternalRequestKind.AuthEnable, AuthEnableRequest.Parser, static (r, h) => r.Header = h);
        Add<AuthDisableRequest, AuthDisableResponse>(table, "AuthDisable", InternalRequestKind.AuthDisable, AuthDisableRequest.Parser, static (r, h) => r.Header = h);
        Add<AuthUserGetRequest, AuthUserGetResponse>(table, "UserGet", InternalRequestKind.AuthUserGet, AuthUserGetRequest.Parser, static (r, h) => r.Header = h);
        Add<AuthUserListRequest, AuthUserListResponse>(table, "UserList", InternalRequestKind.AuthUserList, AuthUserListRequest.Parser, static (r, h) => r.Header = h);
        Add<AuthUserDeleteRequest, AuthUserDeleteResponse>(table, "UserDelete", InternalRequestKind.AuthUserDelete, AuthUserDeleteRequest.Parser, static (r, h) => r.Header = h);
        Add<AuthUserGrantRoleRequest, AuthUserGrantRoleResponse>(table, "UserGrantRole", InternalRequestKind.AuthUserGrantRole, AuthUserGrantRoleRequest.Parser, static (r, h) => r.Header = h);
        Add<AuthUserRevokeRoleRequest, AuthUserRevokeRoleResponse>(table, "UserRevokeRole", InternalRequestKind.AuthUserRevokeRole, AuthUserRevokeRoleRequest.Parser, static (r, h) => r.Header = h);
        Add<AuthRoleAddRequest, AuthRoleAddResponse>(table, "RoleAdd", InternalRequestKind.AuthRoleAdd, AuthRoleAddRequest.Parser, static (r, h) => r.Header = h);
        Add<AuthRoleGetRequest, AuthRoleGetResponse>(table, "RoleGet", InternalRequestKind.AuthRoleGet, AuthRoleGetRequest.Parser, static (r, h) => r.Header = h);
        Add<AuthRoleListRequest, AuthRoleListResponse>(table, "RoleList", InternalRequestKind.AuthRoleList, AuthRoleListRequest.Parser, static (r, h) => r.Header = h);
        Add<AuthRoleDeleteRequest, AuthRoleDeleteResponse>(table, "RoleDelete", InternalRequestKind.AuthRoleDelete, AuthRoleDeleteRequest.Parser, static (r, h) => r.Header = h);
        table.Unary("/etcdserverpb.Auth/RoleGrantPermission", AuthRoleGrantPermissionRequest.Parser, (call, request) =>
            responses.CompleteAsync<AuthRoleGrantPermissionResponse>(
                call, GrantAsync(call, request), static (r, h) => r.Header = h));
        Add<AuthRoleRevokePermissionRequest, AuthRoleRevokePermissionResponse>(table, "RoleRevokePermission", InternalRequestKind.AuthRoleRevokePermission, AuthRoleRevokePermissionRequest.Parser, static (r, h) => r.Header = h);
    }

    /// <summary>
    /// When etcd applies a grant, it replaces only the first of a role's permissions that begin at that key. Beside any
    /// other, it adds a copy, and the old permission stays in force. All members must apply entries in that way, so
    /// such a grant is refused before it is proposed.
    /// </summary>
    private async ValueTask<ApplyResult> GrantAsync(RpcCall call, AuthRoleGrantPermissionRequest request)
    {
        (Credentials credentials, RequestOrigin origin) = (callers.CredentialsOf(call), scheduling.OriginOf(call));
        if (request.Perm is { PermType: Permission.Types.Type.Read or Permission.Types.Type.Write } wanted)
        {
            ApplyResult role = await auth.ChangeAsync(
                credentials, InternalRequestKind.AuthRoleGet, new AuthRoleGetRequest { Role = request.Name }, origin);
            if (role.Error is not (EtcdError.None or EtcdError.RoleNotFound))
            {
                return role;
            }

            if (role.Response is AuthRoleGetResponse found && found.Perm.Where(had => had.Key == wanted.Key).Skip(1)
                .Any(had => had.RangeEnd == wanted.RangeEnd && had.PermType != wanted.PermType))
            {
                throw new RpcException(
                    RpcStatusCode.FailedPrecondition,
                    "the role would keep its current permission for this range, because it has another one that "
                    + "begins at the same key; remove it with `role revoke-permission`, then grant the new one");
            }
        }

        return await auth.ChangeAsync(credentials, InternalRequestKind.AuthRoleGrantPermission, request, origin);
    }

    /// <summary>
    /// etcd reports success for a user without a password, who still cannot log in. The entry is applied as in etcd, so
    /// that mixed clusters agree, and only the response differs.
    /// </summary>
    private async ValueTask<AuthUserChangePasswordResponse?> ChangePasswordAsync(
        RpcCall call, AuthUserChangePasswordRequest request)
    {
        bool hasPassword = request.Password.Length > 0;
        ValueTask<ApplyResult> result = auth.ChangeAsync(
            callers.CredentialsOf(call), InternalRequestKind.AuthUserChangePassword, request,
            scheduling.OriginOf(call));
        AuthUserChangePasswordResponse? response =
            await responses.CompleteAsync<AuthUserChangePasswordResponse>(call, result, static (r, h) => r.Header = h);
        if (response is null || !hasPassword || auth.View.Find(request.Name) is not { HasNoPassword: true })
        {
            return response;
        }

        call.Fail(
            RpcStatusCode.FailedPrecondition,
            "etcdserver: the password has no effect, because the user was added with --no-password; add another user "
            + "with the same roles, or delete this one and add it again");
        return null;
    }

    private void Add<TRequest, TResponse>(RpcServiceTable table, string method, InternalRequestKind kind, MessageParser<TRequest> parser, Action<TResponse, ResponseHeader> setHeader)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse>, new() =>
        table.Unary("/etcdserverpb.Auth/" + method, parser, (call, request) => responses.CompleteAsync(
            call, auth.ChangeAsync(callers.CredentialsOf(call), kind, request, scheduling.OriginOf(call)), setHeader));
}
