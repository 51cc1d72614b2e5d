using Google.Protobuf;
using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.Diagnosis.Checks;
using Netcd.Protocol.Auth;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.WebConsole.Cluster;

namespace Netcd.WebConsole.Sessions;

/// <summary>Finds a user's permissions with calls that the user is allowed to make. Thread-safe.</summary>
/// <param name="client">Makes the calls as the user.</param>
/// <param name="user">The user's name, or null if the viewer has not signed in.</param>
/// <param name="insight">The member that serves the console, or null for another server.</param>
internal sealed class AccessLookup(EtcdClient client, string? user, IMemberInsight? insight)
{
    /// <summary>Reading users and roles goes through the Raft log, so the result is reused for a short time.</summary>
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(5);

    private volatile Known? _latest;

    /// <summary>Returns the user's access. This also works without a quorum.</summary>
    public Task<KeyAccess> ReadAsync(CancellationToken cancellation) => ReadAsync(mayReuse: true, cancellation);

    /// <summary>Returns the user's access, including changes that were made a moment ago.</summary>
    public Task<KeyAccess> ReadAgainAsync(CancellationToken cancellation) => ReadAsync(mayReuse: false, cancellation);

    private async Task<KeyAccess> ReadAsync(bool mayReuse, CancellationToken cancellation)
    {
        if (insight is not null && (!insight.AsksForUsers || user is null))
        {
            return insight.AsksForUsers ? KeyAccess.Anonymous : KeyAccess.Open;
        }

        Known? latest = _latest;
        if (latest is null || !mayReuse || client.Options.Clock.GetElapsedTime(latest.At) > Lifetime)
        {
            KeyAccess access = await FindAsync(latest?.Access, cancellation);
            _latest = latest = new Known(access, client.Options.Clock.GetTimestamp());
        }

        return latest.Access;
    }

    private async Task<KeyAccess> FindAsync(KeyAccess? before, CancellationToken cancellation)
    {
        try
        {
            if (user is null)
            {
                // etcd 3.4 has no call that reports whether authentication is enabled.
                var probe = new RangeRequest { Key = KeyRange.All.Start, Serializable = true };
                await client.Kv.GetAsync(probe, cancellation);
                return KeyAccess.Open;
            }

            if (await Quorum.TryAsync(client, token => ReadRolesAsync(user, before, token), cancellation) is { } access)
            {
                return access;
            }

            // The last result may be hours old, so check with local data that a root user still may read everything.
            if (before is { IsRoot: true })
            {
                var all = new RangeRequest { Key = KeyRange.All.Start, RangeEnd = KeyRange.All.End, CountOnly = true };
                await client.Kv.GetAsync(new RangeRequest(all) { Serializable = true }, cancellation);
            }

            return before ?? KeyAccess.Unknown;
        }
        catch (RpcException e)
        {
            return e.Code is RpcStatusCode.InvalidArgument or RpcStatusCode.Unauthenticated ? KeyAccess.Anonymous
                : user is null && e.Code != RpcStatusCode.PermissionDenied ? before ?? KeyAccess.Open
                : KeyAccess.Unknown;
        }
    }

    private async Task<KeyAccess> ReadRolesAsync(string name, KeyAccess? before, CancellationToken cancellation)
    {
        if (insight is null && before is not { IsAuthEnabled: true } && !await IsAuthEnabledAsync(name, cancellation))
        {
            return KeyAccess.Open;
        }

        IList<string> roles = (await client.Auth.GetUserAsync(name, cancellation)).Roles;
        if (roles.Contains("root"))
        {
            return KeyAccess.Root;
        }

        var permissions = new List<Permission>();
        foreach (string role in roles)
        {
            permissions.AddRange((await client.Auth.GetRoleAsync(role, cancellation)).Perm);
        }

        return new KeyAccess(permissions);
    }

    /// <summary>Logs in again, because AuthStatus is denied to users other than root before etcd 3.7.</summary>
    private async Task<bool> IsAuthEnabledAsync(string name, CancellationToken cancellation)
    {
        try
        {
            byte[] login = new AuthenticateRequest { Name = name, Password = client.Options.Password }.ToByteArray();
            await client.Raw.CallAsync("/etcdserverpb.Auth/Authenticate", login, cancellation);
            return true;
        }
        catch (RpcException e) when (e.Code == RpcStatusCode.FailedPrecondition)
        {
            return false;
        }
    }

    private sealed record Known(KeyAccess Access, long At);
}
