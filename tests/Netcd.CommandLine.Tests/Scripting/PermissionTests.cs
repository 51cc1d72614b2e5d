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

    [LinuxFact]
    public async Task A_range_from_the_empty_key_keeps_its_end()
    {
        string role = Guid.NewGuid().ToString("N");
        await RunAsync($"role add {role}");

        // Two spaces enclose the empty key.
        Assert.Equal(0, (await RunAsync($"role grant-permission {role} read  m")).ExitCode);
        Assert.Contains("unexpected endkey", (await RunAsync($"role grant-permission {role} write  m --prefix")).Error);
        Assert.Contains("endkey", (await RunAsync($"role grant-permission {role} write  m --from-key")).Error);

        ToolRun granted = await RunAsync($"role get {role} -w json");
        Assert.Contains("""[{"key":"AA==","range_end":"bQ=="}]""", granted.Output);
        Assert.Equal(0, (await RunAsync($"role revoke-permission {role}  m")).ExitCode);
        Assert.DoesNotContain("perm", (await RunAsync($"role get {role} -w json")).Output);
    }

    private Task<ToolRun> RunAsync(string line) =>
        new ToolRun().RunAsync(["etcdctl", .. server.Flags, .. line.Split(' ')]);
}
