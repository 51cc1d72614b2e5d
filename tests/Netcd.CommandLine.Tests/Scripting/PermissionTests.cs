using Netcd.TestSupport;

namespace Netcd.CommandLine.Tests.Scripting;

[Collection(nameof(SharedServer))]
public sealed class PermissionTests(SharedServer server)
{
    [LinuxTheory]
    [InlineData("readwrite /app --prefix", "read /app --prefix", 0)]
    [InlineData("readwrite /app,readwrite /app --prefix", "read /app", 0)]
    [InlineData("read /app,read /app --prefix", "read /app --prefix", 0)]
    [InlineData("read /app,read /app --prefix", "readwrite /app --prefix", 0)]
    [InlineData("readwrite /app,readwrite /app --prefix", "read /app --prefix", 1)]
    public async Task A_grant_is_refused_only_if_it_would_not_lower_the_permission(string had, string grant, int status)
    {
        string role = Guid.NewGuid().ToString("N");
        await RunAsync($"role add {role}");
        foreach (string permission in had.Split(','))
        {
            await RunAsync($"role grant-permission {role} {permission}");
        }

        ToolRun run = await RunAsync($"role grant-permission {role} {grant}");

        Assert.Equal((status, status != 0), (run.ExitCode, run.Error.Contains("revoke-permission")));
        await RunAsync($"role revoke-permission {role} /app --prefix");
        Assert.Equal(0, (await RunAsync($"role grant-permission {role} {grant}")).ExitCode);
    }

    private Task<ToolRun> RunAsync(string line) =>
        new ToolRun().RunAsync(["etcdctl", .. server.Flags, .. line.Split(' ')]);
}
