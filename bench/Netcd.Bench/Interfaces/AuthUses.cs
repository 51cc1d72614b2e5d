using Netcd.Protocol.Auth;
using Netcd.Protocol.Rpc;
using static Netcd.Bench.Interfaces.SampleKeys;

namespace Netcd.Bench.Interfaces;

/// <summary>Uses of a cluster with authentication.</summary>
internal static class AuthUses
{
    private const string Root = "root";
    private const string Password = "secret";

    public static Setup SimpleTokens { get; } = new(
    [
        .. WithToken("simple tokens"),
        new("simple tokens: N users added with a role each", 100, AddUsersAsync),
    ])
    { KeyDivisor = 50, PrepareAsync = EnableAsync };

    public static Setup Jwt { get; } = new(WithToken("JWT")) { KeyDivisor = 50, UsesJwt = true, PrepareAsync = EnableAsync };

    /// <summary>etcd's time for this grows with the square of the number of users.</summary>
    public static Setup ManyUsers { get; } = new(
        [new("many users: N users added with a role each", 10, AddUsersAsync) { IsNetcdOnly = true }])
    { KeyDivisor = 50, PrepareAsync = EnableAsync };

    private static Use[] WithToken(string kind) =>
    [
        Use.OfCalls($"{kind}: N repeated logins", 500, static (stage, _) => LogInAsync(stage)) with { Goal = 0.1 },
        Use.OfCalls($"{kind}: N gets", 10, static (stage, n) => stage.Grpc.GetAsync(Scattered(n, stage.Keys))),
    ];

    private static async Task EnableAsync(Stage stage)
    {
        await stage.Grpc.CallAsync("Auth/UserAdd", new AuthUserAddRequest { Name = Root, Password = Password });
        await stage.Grpc.CallAsync("Auth/UserGrantRole", new AuthUserGrantRoleRequest { User = Root, Role = Root });
        await stage.Grpc.CallAsync("Auth/AuthEnable", new AuthEnableRequest());
        stage.Grpc.Token = await LogInAsync(stage);
    }

    private static async Task<string> LogInAsync(Stage stage) => (await stage.Grpc.CallAsync(
        "Auth/Authenticate",
        new AuthenticateRequest { Name = Root, Password = Password },
        AuthenticateResponse.Parser)).Token;

    /// <summary>The users have no passwords, because hashing them would hide every other cost.</summary>
    private static Task<Cost> AddUsersAsync(Stage stage, int count) => stage.RepeatAsync(count, async number =>
    {
        string name = $"tenant-{number}";
        await stage.Grpc.CallAsync("Auth/UserAdd", new AuthUserAddRequest { Name = name, Options = new() { NoPassword = true } });
        await stage.Grpc.CallAsync("Auth/RoleAdd", new AuthRoleAddRequest { Name = name });
        await stage.Grpc.CallAsync("Auth/RoleGrantPermission", new AuthRoleGrantPermissionRequest
        {
            Name = name,
            Perm = new Permission { Key = Bytes($"/{name}/"), RangeEnd = Bytes($"/{name}0") },
        });
        await stage.Grpc.CallAsync("Auth/UserGrantRole", new AuthUserGrantRoleRequest { User = name, Role = name });
    });
}
