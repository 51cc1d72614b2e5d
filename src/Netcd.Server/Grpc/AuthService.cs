using Google.Protobuf;
using Netcd.Core.Api;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Rpc;
using Netcd.Rpc.Calls;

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
        Add<AuthUserChangePasswordRequest, AuthUserChangePasswordResponse>(table, "UserChangePassword", InternalRequestKind.AuthUserChangePassword, AuthUserChangePasswordRequest.Parser, static (r, h) => r.Header = h);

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
        Add<AuthRoleGrantPermissionRequest, AuthRoleGrantPermissionResponse>(table, "RoleGrantPermission", InternalRequestKind.AuthRoleGrantPermission, AuthRoleGrantPermissionRequest.Parser, static (r, h) => r.Header = h);
        Add<AuthRoleRevokePermissionRequest, AuthRoleRevokePermissionResponse>(table, "RoleRevokePermission", InternalRequestKind.AuthRoleRevokePermission, AuthRoleRevokePermissionRequest.Parser, static (r, h) => r.Header = h);
    }

    private void Add<TRequest, TResponse>(RpcServiceTable table, string method, InternalRequestKind kind, MessageParser<TRequest> parser, Action<TResponse, ResponseHeader> setHeader)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse>, new() =>
        table.Unary("/etcdserverpb.Auth/" + method, parser, (call, request) => responses.CompleteAsync(
            call, auth.ChangeAsync(callers.CredentialsOf(call), kind, request, scheduling.OriginOf(call)), setHeader));
}
