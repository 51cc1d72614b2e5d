using Google.Protobuf;
using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.Core.Membership;
using Netcd.Protocol.Auth;
using Netcd.Protocol.Election;
using Netcd.Protocol.Lock;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Server.Tests.Support;
using Netcd.TestSupport;
using static Netcd.Server.Tests.Access.AccessSetup;

namespace Netcd.Server.Tests.Access;

/// <summary>A call that waits for a lock or an election either wins or leaves no key behind.</summary>
public sealed class LockWaiterTests : IAsyncLifetime
{
    private const long Lease = 7;

    private readonly TempFolder _folder = new();
    private RunningServer _server = null!;
    private EtcdClient _root = null!;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        await _root.DisposeAsync();
        await _server.DisposeAsync();
        _folder.Dispose();
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_waiter_wins_although_its_token_has_expired(bool campaigns)
    {
        await StartAsync("2s");
        (Task waiting, string token) = await QueueAsync(campaigns);
        await Soon.TrueAsync(() => _server.Member.Auth.Identify(token, null, out _) != default);

        await _root.DeleteAsync("job/holder");

        await Soon.Async(waiting);
    }

    [Fact]
    public async Task A_waiter_wins_although_a_change_of_other_roles_has_outdated_its_token()
    {
        await StartAsync("1h");
        (Task waiting, _) = await QueueAsync(campaigns: false);

        await _root.Auth.AddRoleAsync("unrelated");
        await _root.DeleteAsync("job/holder");

        await Soon.Async(waiting);
    }

    [Fact]
    public async Task An_outdated_token_cannot_begin_to_wait()
    {
        await StartAsync("1h");
        string token = await LogInAsync();
        await _root.Auth.AddRoleAsync("unrelated");

        RpcException refusal = await Assert.ThrowsAsync<RpcException>(() => CallAsync(token, campaigns: false));

        Assert.Contains("revision of auth store is old", refusal.Message);
    }

    [Theory]
    [InlineData("password")]
    [InlineData("role")]
    [InlineData("user")]
    public async Task A_waiter_that_loses_its_access_leaves_no_key(string lost)
    {
        await StartAsync("1h");
        (Task waiting, _) = await QueueAsync(campaigns: false);

        await (lost == "password" ? _root.Auth.ChangePasswordAsync("app", "new")
            : lost == "role" ? _root.Auth.RevokeRoleAsync("app", "app")
            : (Task)_root.Auth.DeleteUserAsync("app"));

        await Assert.ThrowsAsync<RpcException>(() => Soon.Async(waiting));
        await Soon.Async(UntilAsync(async () => await CountAsync() == 1));
    }

    private static async Task UntilAsync(Func<Task<bool>> condition)
    {
        while (!await condition())
        {
            await Task.Delay(10);
        }
    }

    private async Task StartAsync(string ttl)
    {
        File.WriteAllText(_folder["key"], new string('k', 64));
        string tokens = $"jwt,sign-method=HS256,priv-key={_folder["key"]},ttl={ttl}";
        _server = await RunningServer.StartAsync(
            EtcdRelease.Newest, options => (options with { Auth = new() { Token = tokens } }).WithRoot());
        _root = Connect(_server.Endpoint(), "root");
        await _root.Auth.AddUserAsync("app", Password);
        await _root.Auth.AddRoleAsync("app");
        await _root.Auth.GrantPermissionAsync("app", Permission.Types.Type.Readwrite, KeyRange.Prefix("job/"));
        await _root.Auth.GrantRoleAsync("app", "app");
        await _root.Leases.GrantAsync(600, Lease);
        await _root.PutAsync("job/holder", "");
    }

    /// <summary>On a busy machine, a short-lived token can expire before its call arrives.</summary>
    private async Task<(Task Waiting, string Token)> QueueAsync(bool campaigns)
    {
        while (true)
        {
            string token = await LogInAsync();
            Task waiting = CallAsync(token, campaigns);
            await Soon.Async(UntilAsync(async () => waiting.IsCompleted || await CountAsync() == 2));
            if (!waiting.IsCompleted)
            {
                return (waiting, token);
            }

            Assert.Contains("invalid auth token", waiting.Exception?.Message);
        }
    }

    private Task CallAsync(string token, bool campaigns)
    {
        ByteString name = ByteString.CopyFromUtf8("job");
        IMessage request = campaigns
            ? new CampaignRequest { Name = name, Lease = Lease }
            : new LockRequest { Name = name, Lease = Lease };
        return _server.Channel.UnaryAsync(
            campaigns ? "/v3electionpb.Election/Campaign" : "/v3lockpb.Lock/Lock", request.ToByteArray(),
            new() { Metadata = [new("token", token)] }).AsTask();
    }

    private async Task<string> LogInAsync()
    {
        var login = new AuthenticateRequest { Name = "app", Password = Password };
        return ((AuthenticateResponse)(await _server.Member.Auth.LogInAsync(login, default)).Response!).Token;
    }

    private async Task<long> CountAsync() => (await _root.Kv.GetAsync(KeyRange.Prefix("job/"))).Count;
}
