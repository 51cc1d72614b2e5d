using Netcd.Core.Membership;
using Netcd.Protocol.Rpc;
using Netcd.Rpc.Client;
using Netcd.Server.Tests.Support;

namespace Netcd.Server.Tests.Releases;

/// <summary>What members answer to operators, as servers of the line that they stand for.</summary>
public sealed class MaintenanceTests
{
    private const string Maintenance = "/etcdserverpb.Maintenance/";

    [Theory]
    [InlineData("3.5", "", """{"action":"CANCEL"}""", "no inflight downgrade job")]
    [InlineData("3.6", "\"storageVersion\":\"3.6.0\",\"dbSizeQuota\":\"2147483648\",\"downgradeInfo\":{}}", """{"action":"CANCEL"}""", "\"version\":\"3.6\"}")]
    [InlineData("3.7", "\"storageVersion\":\"3.7.0\",\"dbSizeQuota\":\"2147483648\",\"downgradeInfo\":{}}", """{"version":"3.6.0"}""", "\"version\":\"3.7\"}")]
    public async Task The_gateway_tells_what_the_release_has(string line, string endOfStatus, string downgrade, string endOfDowngrade)
    {
        await using RunningServer server = await RunningServer.StartAsync(EtcdRelease.Parse(line)!);
        string status = await PostAsync(server, "status", "{}");
        bool isOld = line == "3.5";
        Assert.Equal(isOld, !status.Contains("storageVersion", StringComparison.Ordinal) && !status.Contains("dbSizeQuota", StringComparison.Ordinal));
        Assert.True(isOld || status.EndsWith(endOfStatus, StringComparison.Ordinal), status);
        Assert.Equal(!isOld, (await PostAsync(server, "hashkv", "{}")).EndsWith("\"compact_revision\":\"-1\",\"hash_revision\":\"1\"}", StringComparison.Ordinal));
        Assert.Contains(endOfDowngrade, await PostAsync(server, "downgrade", downgrade), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("3.5", "}")]
    [InlineData("3.6", ",\"perm\":[{\"permType\":\"READWRITE\",\"range_end\":\"AA==\"}]}")]
    public async Task The_role_of_root_shows_what_it_may_do_since_3_6(string line, string end)
    {
        await using RunningServer server = await RunningServer.StartAsync(EtcdRelease.Parse(line)!);
        await server.Channel.UnaryAsync("/etcdserverpb.Auth/RoleAdd", new AuthRoleAddRequest { Name = "root" }, AuthRoleAddResponse.Parser);
        using HttpResponseMessage answer = await server.Http.PostAsync(new Uri("/v3/auth/role/get", UriKind.Relative), new StringContent("{\"role\":\"root\"}"));
        Assert.EndsWith("\"}" + end, await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("3.6", 301)]
    [InlineData("3.7", 307)]
    public async Task Unclean_paths_are_redirected_with_the_status_of_the_release(string line, int status)
    {
        await using RunningServer server = await RunningServer.StartAsync(EtcdRelease.Parse(line)!);
        using var client = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false }) { BaseAddress = server.Http.BaseAddress };
        using HttpResponseMessage answer = await client.PostAsync(new Uri("/v3/kv//range", UriKind.Relative), new StringContent("{}"));
        Assert.Equal((status, "/v3/kv/range"), ((int)answer.StatusCode, answer.Headers.Location?.OriginalString));
    }

    [Theory]
    [InlineData("3.5", "", null)]
    [InlineData("3.6", "3.6.0", "3.6")]
    public async Task Snapshots_and_downgrades_name_their_version(string line, string ofSnapshot, string? ofDowngrade)
    {
        await using RunningServer server = await RunningServer.StartAsync(EtcdRelease.Parse(line)!);
        var versions = new List<string>();
        await using RpcClientStream snapshot = server.Channel.OpenStream(Maintenance + "Snapshot", new RpcCallOptions());
        await snapshot.WriteAsync(ReadOnlyMemory<byte>.Empty);
        snapshot.CompleteWrites();
        while (await snapshot.ReadAsync() is { IsEnd: false } message)
        {
            versions.Add(SnapshotResponse.Parser.ParseFrom(message.Payload).Version);
        }

        Assert.True(versions.Count > 1);
        Assert.All(versions, version => Assert.Equal(ofSnapshot, version));

        EtcdVersion target = EtcdVersion.Cluster(3, EtcdRelease.Parse(line)!.Line.Minor - 1);
        if (ofDowngrade is null)
        {
            await Assert.ThrowsAsync<Netcd.Rpc.RpcException>(
                () => DowngradeAsync(server, DowngradeRequest.Types.DowngradeAction.Enable, target.MajorMinor));
            return;
        }

        await DowngradeAsync(server, DowngradeRequest.Types.DowngradeAction.Validate, target.MajorMinor);
        Assert.Equal(ofDowngrade, await DowngradeAsync(server, DowngradeRequest.Types.DowngradeAction.Enable, target.MajorMinor));
        StatusResponse status = await server.Channel.UnaryAsync(Maintenance + "Status", new StatusRequest(), StatusResponse.Parser);
        Assert.Equal(new() { Enabled = true, TargetVersion = target.ToString() }, status.DowngradeInfo);
        await DowngradeAsync(server, DowngradeRequest.Types.DowngradeAction.Cancel, "");
    }

    private static async Task<string> DowngradeAsync(RunningServer server, DowngradeRequest.Types.DowngradeAction action, string version) =>
        (await server.Channel.UnaryAsync(Maintenance + "Downgrade", new DowngradeRequest { Action = action, Version = version }, DowngradeResponse.Parser)).Version;

    private static async Task<string> PostAsync(RunningServer server, string page, string json)
    {
        using HttpResponseMessage answer = await server.Http.PostAsync(new Uri("/v3/maintenance/" + page, UriKind.Relative), new StringContent(json));
        return await answer.Content.ReadAsStringAsync();
    }
}
