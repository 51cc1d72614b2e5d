using Netcd.Client;
using Netcd.Processes;
using Netcd.Rpc;
using Netcd.TestSupport;

namespace Netcd.CommandLine.Tests.Scripting;

public sealed class AuthApplyTests : IAsyncLifetime
{
    private const string Administrators = """
        enabled: true
        users:
          root: {roles: [root], password-env: SECRET}
          admin: {roles: [root], password-env: SECRET}

        """;

    private readonly TempFolder _files = new();
    private EtcdProcess _server = null!;

    public async Task InitializeAsync()
    {
        if (OperatingSystem.IsLinux())
        {
            _server = await EtcdProcess.StartAsync(
                NetcdServer.Path, new EtcdOptions { Arguments = ["--bcrypt-cost=4"] });
        }
    }

    public async Task DisposeAsync()
    {
        await (_server?.DisposeAsync() ?? default);
        _files.Dispose();
    }

    [LinuxFact]
    public async Task The_result_says_whether_anything_changed_and_root_and_the_caller_stay()
    {
        ToolRun dry = await ApplyAsync(Administrators, "--dry-run");
        Assert.Equal((1, ""), (dry.ExitCode, (await RunAsync("user", "list")).Output));
        Assert.Contains("+ user admin\n", dry.Output);
        Assert.StartsWith("{\"changed\":true,", (await ApplyAsync(Administrators + "  old:\n", "-w", "json")).Output);
        Assert.StartsWith("{\"changed\":false,", (await ApplyAsync(Administrators, "-w", "json")).Output);
        Assert.Equal(0, (await ApplyAsync(Administrators, "--dry-run")).ExitCode);

        // Names that YAML would read as a Boolean or a number stay as they are written.
        await ApplyAsync("enabled: false\nusers: {no: , 010: }", "--prune");

        Assert.Equal("010\nadmin\nno\nroot\n", (await RunAsync("user", "list")).Output);
        Assert.StartsWith("enabled: true\n", (await RunAsync("auth", "export")).Output);

        // The caller's new password ends its token, so it must be the last change.
        await File.WriteAllTextAsync(_files["new"], "\uFEFFnew secret\r\n");
        ToolRun rotation = await ApplyAsync("users: {admin: {roles: [root], password-file: new}, z: }");
        Assert.Equal(0, rotation.ExitCode);
        Assert.DoesNotContain("secret", rotation.Output + rotation.Error);
        Assert.Contains("z\n", (await RunAsync("user", "list", "--user=admin:new secret")).Output);
    }

    [LinuxFact]
    public async Task A_mistake_anywhere_in_the_file_changes_nothing()
    {
        Assert.Contains("lock everyone out", (await ApplyAsync("enabled: true\nusers: {root: {roles: [root]}}")).Error);
        Assert.Contains("needs the user root", (await ApplyAsync("enabled: true\nusers: {a: }")).Error);
        await ApplyAsync("users: {root: {roles: [root]}}");
        Assert.Contains("lock everyone out", (await ApplyAsync("enabled: true\nusers: {root: {roles: [root]}}")).Error);
        await ApplyAsync(Administrators + "  certified:\n");
        string before = (await RunAsync("auth", "export")).Output;
        const string Role = "users: {new: }\nroles:\n  r:\n  - access: read\n    ";
        (string File, string Error)[] mistakes =
        [
            ("# nothing\n", "is empty"),
            ("users: {}\nroles: {}", "declares no users"),
            ("users: {new: }\nuser: {}", "line 2: unknown field \"user\""),
            ("users:\n  new:\n  new:\n", "line 3: \"new\" appears twice"),
            ("users: {new: }\n---\nusers: {b: }", "second document"),
            ("users: {new: {password: hunter2}}", "password-env"),
            ("users: {new: {password-env: UNSET}}", "\"UNSET\" is not set"),
            ("users: {new: {password-file: missing}}", "no such file"),
            ("users: {new: {roles: [typo]}}", "role \"typo\", which the file does not declare"),
            ("users: {new: , root: }", "root must keep the role root"),
            ("users: {new: , admin: }", "you are logged in as"),
            ("users: {new: , certified: {password-env: SECRET}}", "or delete that user"),
            (Role + "prefix:\n", "line 5: prefix needs a value"),
            (Role + "prefix: !all\n", "tag"),
            (Role + "key: \"\"\n", "covers no key"),
            (Role + "from: b\n    to: a\n", "covers no key"),
            (Role + "key: a\n    prefix: a\n", "exactly one of"),
            (Role.Replace("read", "all") + "key: a\n", "read, write or readwrite"),
        ];

        foreach ((string file, string error) in mistakes)
        {
            ToolRun run = await ApplyAsync(file, "--prune");
            Assert.Contains(error, run.Error);
            Assert.True(run.ExitCode > 1 && !run.Error.Contains("hunter2"), run.ToString());
        }

        Assert.Equal(4, (await ApplyAsync("users: {new: }", "-w", "table")).ExitCode);
        Assert.Equal(before, (await RunAsync("auth", "export")).Output);
    }

    [LinuxFact]
    public async Task Nobody_logs_in_with_an_empty_password()
    {
        await using var open = new EtcdClient(Options());
        await open.Auth.AddUserAsync("root", "");
        await open.Auth.GrantRoleAsync("root", "root");
        await open.Auth.EnableAsync();

        // To bcrypt, zero bytes are the same as an empty password.
        foreach (string password in (string[])["", "\0", new string('\0', 72) + "x"])
        {
            await using var client = new EtcdClient(Options() with { User = "root", Password = password });
            RpcException refusal = await Assert.ThrowsAnyAsync<RpcException>(() => client.Auth.ListUsersAsync());
            Assert.Contains("authentication failed", refusal.Message);
        }

        EtcdClientOptions Options() =>
            new() { Endpoints = [_server.ClientUrl], RequestTimeout = TimeSpan.FromMinutes(1) };
    }

    private async Task<ToolRun> ApplyAsync(string text, params string[] flags)
    {
        await File.WriteAllTextAsync(_files["auth.yml"], text);
        return await RunAsync(["auth", "apply", _files["auth.yml"], .. flags]);
    }

    private Task<ToolRun> RunAsync(params string[] words) =>
        new ToolRun { Environment = { ["SECRET"] = "secret", ["ETCDCTL_USER"] = "admin:secret" } }
            .RunAsync(["etcdctl", $"--endpoints={_server.ClientUrl}", "--command-timeout=60s", .. words]);
}
