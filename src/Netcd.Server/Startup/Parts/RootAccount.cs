using Google.Protobuf;
using Netcd.Core.Api;
using Netcd.Core.Bootstrap;
using Netcd.Core.Host;
using Netcd.Core.Replication.Requests;
using Netcd.Core.State.Auth;
using Netcd.Primitives;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Server.Hosting;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Startup.Parts;

/// <summary>Enables authentication with a password for the user root, before the server accepts any client.</summary>
internal static class RootAccount
{
    private static readonly TimeSpan VersionPause = TimeSpan.FromMilliseconds(10);
    private static readonly TimeSpan RetryPause = TimeSpan.FromMilliseconds(200);

    /// <summary>Records a bootstrap before Raft starts, so that a restart in the middle of it continues it.</summary>
    public static void Prepare(EtcdMember member, AuthOptions options)
    {
        if (options.IsRootPasswordForBootstrap && member.WasBootstrapped)
        {
            member.Environment.Files.Markers.Write(Marker.RootPending, "yes");
        }
    }

    /// <summary>Does what the root password setting requires, once the member has caught up.</summary>
    /// <exception cref="MemberStartException">The password cannot be used.</exception>
    /// <exception cref="OperationCanceledException">The server was stopped first.</exception>
    public static async Task ApplyAsync(
        EtcdMember member, AuthOptions options, ILog log, CancellationToken cancellation)
    {
        string password = options.RootPassword!();
        if (password.Length > 0 || !options.IsRootPasswordForBootstrap)
        {
            await EnableAsync(member.Auth, member.Members, password, log, cancellation);
        }

        await DiskWait.LeaveServingThread();
        member.Environment.Files.Markers.Delete(Marker.RootPending);
    }

    /// <summary>
    /// Completes once authentication is enabled. If it already is, the password of root stays as it is. The member must
    /// have caught up with its cluster. Several members may do this concurrently.
    /// </summary>
    /// <exception cref="MemberStartException">The password cannot be used.</exception>
    /// <exception cref="OperationCanceledException">The server was stopped first.</exception>
    public static async Task EnableAsync(
        AuthApi auth, ClusterApi cluster, string password, ILog log, CancellationToken cancellation)
    {
        // The cluster version decides the form in which the other members can apply a password.
        while (!auth.View.IsEnabled && cluster.Membership.ClusterVersion is null)
        {
            await Task.Delay(VersionPause, cancellation);
        }

        while (!auth.View.IsEnabled)
        {
            EtcdError error = await TryEnableAsync(auth, password);
            if (error == EtcdError.PasswordTooLong)
            {
                throw new MemberStartException($"cannot set the root user's password: {error.Message()}");
            }

            if (!auth.View.IsEnabled)
            {
                log.Warn("failed to enable authentication; will retry", [("error", error.Message())]);
                await Task.Delay(RetryPause, cancellation);
            }
        }

        log.Info("authentication is enabled, as required by the root password setting");
    }

    private static async Task<EtcdError> TryEnableAsync(AuthApi auth, string password)
    {
        var user = new AuthUserAddRequest { Name = AuthCaller.Root, Password = password };
        if (auth.View.Find(AuthCaller.Root) is { HasNoPassword: true })
        {
            // A password has no effect on such a user. If the deletion fails, the next attempt repeats it.
            var delete = new AuthUserDeleteRequest { Name = AuthCaller.Root };
            if ((await ChangeAsync(InternalRequestKind.AuthUserDelete, delete)).Error
                is not EtcdError.None and var error)
            {
                return error;
            }
        }

        ApplyResult result = await ChangeAsync(InternalRequestKind.AuthUserAdd, user);
        if (result.Error == EtcdError.UserExists)
        {
            // Any client could have created this user while authentication was off.
            var change = new AuthUserChangePasswordRequest { Name = AuthCaller.Root, Password = password };
            result = await ChangeAsync(InternalRequestKind.AuthUserChangePassword, change);
        }

        if (result.Error == EtcdError.None)
        {
            var grant = new AuthUserGrantRoleRequest { User = AuthCaller.Root, Role = AuthCaller.Root };
            result = await ChangeAsync(InternalRequestKind.AuthUserGrantRole, grant);
        }

        return result.Error != EtcdError.None
            ? result.Error
            : (await ChangeAsync(InternalRequestKind.AuthEnable, new AuthEnableRequest())).Error;

        ValueTask<ApplyResult> ChangeAsync(InternalRequestKind kind, IMessage request) =>
            auth.ChangeAsync(credentials: default, kind, request, origin: default);
    }
}
