using System.Collections.Concurrent;
using Netcd.Client;
using Netcd.Client.Connection;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Output;
using Netcd.Primitives.GoText;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Etcdctl.Access;

/// <summary>Reads the users and roles of a cluster, and compares passwords. It changes nothing.</summary>
/// <param name="client">Makes the calls.</param>
/// <param name="showProgress">Receives the finished and the total calls of a phase, on any thread.</param>
internal sealed class ClusterAuthReader(EtcdClient client, Action<long, long> showProgress)
{
    private const int ConcurrentReads = 16;

    /// <summary>Each login occupies a processor of the member, which other clients need too.</summary>
    private const int ConcurrentLogins = 2;

    /// <exception cref="RpcException">The cluster does not respond, or the caller lacks the role root.</exception>
    public async Task<AuthState> ReadAsync(CancellationToken cancellation = default)
    {
        AuthRoleListResponse roles = await client.Auth.ListRolesAsync(cancellation);
        AuthUserListResponse users = await client.Auth.ListUsersAsync(cancellation);
        var state = new AuthState { IsEnabled = await IsEnabledAsync(cancellation) };
        foreach ((string name, AuthRoleGetResponse role) in await EachAsync(
            [.. roles.Roles.Except([AuthState.Root])], client.Auth.GetRoleAsync, ConcurrentReads, cancellation))
        {
            state.Roles[name] = [.. role.Perm.Select(Grant.Of)];
        }

        foreach ((string name, AuthUserGetResponse user) in await EachAsync(
            [.. users.Users], client.Auth.GetUserAsync, ConcurrentReads, cancellation))
        {
            state.Users[name] = [.. user.Roles];
        }

        return state;
    }

    /// <summary>Returns the existing users whose declared password must be set.</summary>
    /// <remarks>
    /// Only a login can compare a password, and that needs authentication. While it is disabled, passwords have no
    /// effect, so they are left to the run that enables it.
    /// </remarks>
    /// <exception cref="CommandException">A user can never have a password.</exception>
    public async Task<HashSet<string>> FindStalePasswordsAsync(
        AuthState current, AuthState declared, CancellationToken cancellation = default)
    {
        string[] users = [.. declared.Passwords.Keys.Where(current.Users.ContainsKey)];
        if (current.IsEnabled != true)
        {
            return declared.IsEnabled == true ? [.. users] : [];
        }

        ConcurrentDictionary<string, EtcdError> results = await EachAsync(
            users, (user, _) => LogInAsync(user, declared.Passwords[user]), ConcurrentLogins, cancellation);
        if (users.FirstOrDefault(user => results[user] == EtcdError.NoPasswordUser) is { } name)
        {
            string remedy = name == AuthState.Root ? "" : ", or delete that user and apply the file again";
            throw new CommandException(ExitCode.InvalidInput, TerminalText.Printable(
                $"user {GoQuote.Quote(name)} was added without a password, so etcd cannot give it one. Remove its "
                + $"password from the file{remedy}. Nothing was changed"));
        }

        return [.. users.Where(user => results[user] != EtcdError.None)];
    }

    private async Task<bool> IsEnabledAsync(CancellationToken cancellation)
    {
        try
        {
            return (await client.Auth.StatusAsync(cancellation)).Enabled;
        }
        catch (RpcException e) when (e.Code == RpcStatusCode.Unimplemented)
        {
            // etcd 3.4 lacks this call. No user has an empty name, so this login only reveals the state.
            return await LogInAsync("", "") != EtcdError.AuthNotEnabled;
        }
    }

    private async Task<EtcdError> LogInAsync(string user, string password)
    {
        EtcdError[] refusals = [EtcdError.AuthFailed, EtcdError.NoPasswordUser, EtcdError.AuthNotEnabled];
        try
        {
            var request = new AuthenticateRequest { Name = user, Password = password };
            await client.Maintenance.Calls.WithoutTokenAsync(MethodTraits.Login, request, AuthenticateResponse.Parser);
            return EtcdError.None;
        }
        catch (RpcException e) when (refusals.Any(refusal => refusal.Message() == e.Message))
        {
            return refusals.First(refusal => refusal.Message() == e.Message);
        }
    }

    private async Task<ConcurrentDictionary<string, T>> EachAsync<T>(
        string[] names, Func<string, CancellationToken, Task<T>> call, int concurrency, CancellationToken cancellation)
    {
        var results = new ConcurrentDictionary<string, T>();
        int done = 0;
        var options = new ParallelOptions { MaxDegreeOfParallelism = concurrency, CancellationToken = cancellation };
        await Parallel.ForEachAsync(names, options, async (name, token) =>
        {
            results[name] = await call(name, token);
            showProgress(Interlocked.Increment(ref done), names.Length);
        });
        return results;
    }
}
