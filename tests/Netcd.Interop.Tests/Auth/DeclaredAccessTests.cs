using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.Diagnosis.Sources;
using Netcd.Etcdctl.Access;
using Netcd.Interop.Tests.Cluster;
using Netcd.Interop.Tests.Support;
using Netcd.Rpc;
using Netcd.TestSupport;
using static Netcd.Protocol.Auth.Permission.Types.Type;

namespace Netcd.Interop.Tests.Auth;

/// <summary><c>auth apply</c> leads from any users and roles to any others, also if it is interrupted.</summary>
public sealed class DeclaredAccessTests : IDisposable
{
    private readonly TempFolder _files = new();
    private EtcdProcess _server = null!;
    private int _temporaryRoles;

    public void Dispose() => _files.Dispose();

    [ExtendedTheory]
    [InlineData("subject", 100)]
    [InlineData("3.4", 200)]
    [InlineData("3.5", 300)]
    public async Task A_random_file_is_applied_to_a_random_state(string kind, int firstSeed)
    {
        await using EtcdProcess server = _server = await EtcdProcess.StartAsync(
            Subject.Named(kind).Etcd, new EtcdOptions { Arguments = ["--bcrypt-cost=4"] });
        foreach (string password in (string[])["p0", "p1", RandomAccess.RootPassword])
        {
            await File.WriteAllTextAsync(_files[password], password + "\n");
        }

        // The first file enables authentication, and must give a password to a root that was added without one.
        await using (EtcdClient open = Connect(null, ""))
        {
            await open.Auth.AddUserAsync("root", null);
            await open.Auth.GrantRoleAsync("root", "root");
        }

        foreach (int seed in Enumerable.Range(firstSeed, 12 * Subject.Rounds))
        {
            Exception? failure = await Record.ExceptionAsync(() => RunAsync(new Random(seed)));
            Assert.True(failure is null, $"seed {seed}: {failure}");
        }

        Assert.NotEqual(0, _temporaryRoles);
    }

    private static void CheckBounds(RandomAccess before, RandomAccess after, AuthState now)
    {
        foreach (string user in before.Users.Keys.Union(after.Users.Keys))
        {
            Grant[] grants = [.. now.Users.GetValueOrDefault(user, []).SelectMany(
                role => role == "root" ? [new Grant(KeyRange.All, Operations.ReadWrite)] : now.Roles[role])];
            foreach (var (key, type) in RandomAccess.Keys.SelectMany(static key => new[] { (key, Read), (key, Write) }))
            {
                bool has =
                    grants.Any(g => RandomAccess.Covers(g.Range, key) && (g.Type == type || g.Type == Readwrite));
                Assert.True(
                    has == before.Allows(user, key, type) || has == after.Allows(user, key, type),
                    $"{user} {(has ? "gains" : "loses")} {type} on {Convert.ToHexString(key)} in between");
            }
        }
    }

    private static async Task<bool> IsAllowedAsync(Task call)
    {
        try
        {
            await call;
            return true;
        }
        catch (RpcException e) when (e.Code == RpcStatusCode.PermissionDenied)
        {
            return false;
        }
    }

    private async Task RunAsync(Random random)
    {
        (RandomAccess before, RandomAccess file) = (RandomAccess.Create(random), RandomAccess.Create(random));
        bool prunes = random.Next(4) > 0;
        RandomAccess after = prunes ? file : file.Over(before);
        await File.WriteAllTextAsync(_files["auth.yml"], file.ToYaml(withPasswords: true));
        await using (EtcdClient root = Connect("root", RandomAccess.RootPassword))
        {
            await before.InstallAsync(root.Auth);

            // The second attempt begins with whatever the first one has left.
            await InterruptAsync(root, prunes, random, now => CheckBounds(before, after, now));
            await InterruptAsync(root, prunes, random, now => CheckBounds(before, after, now));
        }

        string[] apply = ["apply", _files["auth.yml"], $"--prune={prunes}"];
        Ctl(apply);

        Assert.Equal(after.ToYaml(withPasswords: false), Ctl("export"));
        foreach ((string user, (_, string? password)) in after.Users.Where(static u => u.Value.Password is not null))
        {
            await using EtcdClient client = Connect(user, password!);
            foreach (byte[] key in RandomAccess.Keys)
            {
                Assert.Equal(after.Allows(user, key, Read), await IsAllowedAsync(client.Kv.GetAsync(key)));
                Assert.Equal(after.Allows(user, key, Write), await IsAllowedAsync(client.Kv.PutAsync(key, "v")));
            }
        }

        double revision = await AuthRevisionAsync();
        Assert.Equal("No changes.\n", Ctl(apply));
        Assert.Equal(revision, await AuthRevisionAsync());
    }

    private async Task InterruptAsync(EtcdClient root, bool prunes, Random random, Action<AuthState> check)
    {
        var cluster = new ClusterAuthReader(root, static (_, _) => { });
        AuthState declared = new AuthFileReader(_files["auth.yml"], new Dictionary<string, string>()).Read();
        AuthState current = await cluster.ReadAsync();
        var caller = ApplyingUser.Of(root.Options);
        AuthState target = new AuthTarget(current, declared, caller, prunes).Build();
        List<AuthStep> steps =
            AuthPlan.Of(current, target, await cluster.FindStalePasswordsAsync(current, declared), caller);
        foreach (AuthStep step in steps.Take(random.Next(steps.Count + 1)))
        {
            await step.RunAsync(root.Auth);
            AuthState now = await cluster.ReadAsync();
            _temporaryRoles += now.Roles.Keys.Count(AuthState.IsTemporary);
            check(now);
        }
    }

    // etcd 3.4 has no call for it.
    private async Task<double> AuthRevisionAsync() =>
        (await MetricsPage.ReadAsync(_server.ClientUrl, null)).Sum("etcd_debugging_auth_revision")!.Value;

    private EtcdClient Connect(string? user, string password) => new(new EtcdClientOptions
    {
        Endpoints = [_server.ClientUrl],
        User = user,
        Password = password,
        RequestTimeout = ProcessCluster.Patience,
    });

    private string Ctl(params string[] words)
    {
        CommandResult result = OwnCtl.RunHere(
            ["auth", .. words, $"--user=root:{RandomAccess.RootPassword}", "--command-timeout=30s"], null,
            _server.ClientUrl, "3");
        Assert.True(result.ExitCode == 0, result.StderrText);
        return result.StdoutText;
    }
}
