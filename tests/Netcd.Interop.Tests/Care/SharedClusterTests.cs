using System.Diagnostics;
using System.Text.RegularExpressions;
using Netcd.Client;
using Netcd.Interop.Tests.Support;
using Netcd.Interop.Tests.Tools;
using Netcd.Rpc;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Care;

/// <summary>Two tenants share three members, and one of them writes without end.</summary>
public sealed class SharedClusterTests : IDisposable
{
    private const string Root = "--user=root:p";
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);
    private static readonly string Value = new('x', 20_000);

    private readonly TempFolder _folder = new();
    private string _endpoint = "";

    public void Dispose() => _folder.Dispose();

    [ExtendedFact]
    public async Task With_quotas_the_other_tenant_sees_no_error()
    {
        int seconds = int.TryParse(Environment.GetEnvironmentVariable("NETCD_TENANT_SECONDS"), out int set) ? set : 5;
        await File.WriteAllTextAsync(_folder["quotas"], "prefix /noisy/ bytes=200kB write-rate=60kB/s");
        await using ProcessCluster cluster =
            await StartAsync($"--quota-file={_folder["quotas"]}", "--auto-compaction-size=6000000");
        var elapsed = Stopwatch.StartNew();

        await Task.WhenAll(cluster.Members.Select(async member =>
        {
            await using EtcdClient noisy = Connect(member, "noisy"), quiet = Connect(member, "quiet");
            await noisy.PutAsync("/noisy/hot", Value);
            for ((int i, string error) = (0, ""); elapsed.Elapsed.TotalSeconds < seconds || error.Length == 0; i++)
            {
                await TryPutAsync(noisy, "/noisy/hot");
                error = await TryPutAsync(noisy, $"/noisy/{member.Name}/{i}");
                Assert.Matches("^$|quota exceeded: prefix \"/noisy/\"", error);
                await quiet.PutAsync("/quiet/key", $"{i}");
            }
        }));
        Assert.Equal("", Ctl($"{Root} alarm list"));

        // An invalid file keeps the rules, and a valid one replaces them.
        await using EtcdClient client = Connect(cluster.Members[0], "noisy");
        await File.WriteAllTextAsync(_folder["quotas"], "prefix /noisy/ bytes=plenty");
        Assert.Matches("(?s)quota file of .* is invalid.*line 1", Ctl($"{Root} doctor || true"));
        Assert.Contains("limited to 200000 bytes", await TryPutAsync(client, "/noisy/more"));
        await File.WriteAllTextAsync(_folder["quotas"], "prefix /noisy/ bytes=1MB", System.Text.Encoding.Unicode);
        await Poll.UntilAsync("new rules", Limit, async () => (await TryPutAsync(client, "/noisy/more")).Length == 0);
    }

    [ExtendedFact]
    public async Task Without_quotas_doctor_names_the_offender_and_its_commands_work()
    {
        await using ProcessCluster cluster = await StartAsync("--auto-disarm-nospace=false");
        await using EtcdClient noisy = Connect(cluster.Members[1], "noisy");
        await using EtcdClient quiet = Connect(cluster.Members[2], "quiet");
        await quiet.PutAsync("/quiet/key", "v");
        for (int i = 0; (await TryPutAsync(noisy, i % 9 == 0 ? $"/noisy/{i}" : "/noisy/hot")).Length == 0; i++)
        {
            Assert.InRange(i, 0, 10_000);
        }

        // The ranking covers only the last seconds, so the tenant keeps trying.
        Task<string> top = Task.Run(() => Ctl($"{Root} top --by=client"));
        while (!top.IsCompleted)
        {
            await TryPutAsync(noisy, "/noisy/hot");
        }

        Assert.Contains(" noisy 127.0.0.1 /noisy/\n", await top);
        Ctl($"{Root} throttle set user noisy --block");
        Task<string> ofTenant = Task.Run(() => Ctl("--user=quiet:p doctor || true"));
        string findings = Shell("ETCDCTL_USER=root:p $CTL doctor || true");
        Assert.Matches("/noisy/hot uses the most space\n.*user noisy at 127.0.0.1", findings);
        Assert.DoesNotContain("noisy", await ofTenant + Ctl("--user=quiet:p du"));
        Assert.Contains("permission denied", Ctl("--user=quiet:p top --by=user 2>&1 || true"));

        foreach (Match command in Regex.Matches(findings, @"\$ (etcdctl .*)"))
        {
            Shell("export ETCDCTL_USER=root:p ETCDCTL_COMMAND_TIMEOUT=1m; "
                + command.Groups[1].Value.Replace("etcdctl ", "$CTL "));
        }

        Assert.Equal("", await TryPutAsync(quiet, "/quiet/key"));
        foreach (ClusterMember member in cluster.Members)
        {
            await using EtcdClient root = Connect(member, "root");
            Assert.InRange((await root.Maintenance.StatusAsync()).DbSize, 1, 10_000_000);
        }
    }

    [ExtendedFact]
    public async Task A_throttle_reaches_every_member_spares_root_and_ends()
    {
        await using ProcessCluster cluster = await StartAsync();
        await using EtcdClient noisy = Connect(cluster.Members[2], "noisy"), root = Connect(cluster.Members[2], "root");

        Ctl($"{Root} throttle set address 127.0.0.1 --block");
        Assert.Contains("blocked address 127.0.0.1", await TryPutAsync(noisy, "/noisy/a"));
        Assert.Equal("", await TryPutAsync(root, "/a"));
        Assert.Contains("permission denied", Ctl("--user=noisy:p throttle lift address 127.0.0.1 2>&1 || true"));
        Assert.Contains("cannot be throttled", Ctl($"{Root} throttle set user root --block 2>&1 || true"));
        Ctl($"{Root} throttle lift address 127.0.0.1");
        Assert.Equal("", await TryPutAsync(noisy, "/noisy/a"));

        Ctl($"{Root} throttle set user noisy --rate=1");
        string[] errors = await Task.WhenAll(Enumerable.Range(0, 50).Select(_ => TryPutAsync(noisy, "/noisy/a")));
        Assert.Equal(["", "etcdserver: an operator has throttled user \"noisy\""], errors.Distinct().Order());

        Ctl($"{Root} throttle set user noisy --block --for=500ms");
        await Poll.UntilAsync("the expiry", Limit, async () => (await TryPutAsync(noisy, "/noisy/a")).Length == 0);
    }

    [ExtendedFact]
    public async Task The_commands_for_other_findings_of_doctor_work()
    {
        await using EtcdProcess server = await EtcdProcess.StartAsync(NetcdServer.Path);
        using var learner = new DeadPort();
        _endpoint = server.Endpoint;
        string[] commands =
        [
            .. ((string[])["Risks/RiskList", "Risks/SpaceRisks", "Risks/Verdict", "Sharing/SharingRisks"])
                .Select(static name => name + ".cs")
                .Select(static file => File.ReadAllText(Path.Join(RepositoryPaths.Root, "src/Netcd.Diagnosis", file)))
                .SelectMany(static source => Regex.Matches(source, "\"etcdctl ([^\"{]*[^\"{. ])\""))
                .Select(match => match.Groups[1].Value.Replace("HOST:2380", learner.Endpoint))
                .Distinct()
                .OrderBy(static command => command.StartsWith("member add", StringComparison.Ordinal)),
        ];

        Assert.InRange(commands.Length, 10, 100);
        Assert.All(commands, command => Ctl(command));
    }

    [ExtendedFact]
    public async Task The_commands_of_doctor_promote_a_learner_and_remove_a_member_that_never_started()
    {
        await using ProcessCluster cluster =
            await ProcessCluster.StartAsync(new ClusterOptions { Kinds = [NetcdServer.Tools, NetcdServer.Tools] });
        using var absent = new DeadPort();
        _endpoint = (await cluster.LeaderAsync()).Process.Endpoint;
        await cluster.AddAsync(NetcdServer.Tools, isLearner: true);
        await cluster.AnnounceAsync($"http://{absent.Endpoint}", isLearner: false);

        MatchCollection commands = Regex.Matches(Ctl("doctor || true"), @"\$ etcdctl (.*member (remove|promote) .*)");

        Assert.Equal(["remove", "promote"], commands.Select(static command => command.Groups[2].Value));
        Assert.All(commands, command => Ctl(command.Groups[1].Value));
        Assert.Matches("^(.*, started, .*, false\n){3}$", Ctl("member list"));
    }

    [ExtendedFact]
    public async Task Etcdutl_shows_the_space_in_the_files_of_upstream_etcd()
    {
        await using EtcdProcess server = await EtcdProcess.StartAsync(RealEtcd.V35.Etcd);
        _endpoint = server.Endpoint;
        Ctl("put /small/a v");
        Ctl($"put /large/a {Value}");
        Ctl("put /large/a v");
        Ctl("snapshot save etcd.db");

        Assert.Matches("(?s)/large/.*/small/", Shell("$UTL du etcd.db"));
    }

    private static EtcdClient Connect(ClusterMember member, string user) => new(new EtcdClientOptions
    {
        Endpoints = [member.Process.Endpoint],
        User = user,
        Password = "p",
        RequestTimeout = Limit,
    });

    private static async Task<string> TryPutAsync(EtcdClient client, string key)
    {
        try
        {
            await client.Kv.PutAsync(key, Value);
            return "";
        }
        catch (RpcException e) when (e.Code == RpcStatusCode.ResourceExhausted)
        {
            return e.Status.Message;
        }
    }

    private async Task<ProcessCluster> StartAsync(params string[] flags)
    {
        ProcessCluster cluster = await ProcessCluster.StartAsync(new ClusterOptions
        {
            Kinds = [.. Enumerable.Repeat(NetcdServer.Tools, 3)],
            Arguments = _ => ["--quota-backend-bytes=20000000", "--bcrypt-cost=4", .. flags],
        });
        _endpoint = cluster.Members[0].Process.Endpoint;
        IEnumerable<string> commands = ((string[])["root", "noisy", "quiet"]).SelectMany(static name => (string[])
        [
            $"user add {name}:p", $"role add {name}", $"user grant-role {name} {name}",
            $"role grant-permission {name} --prefix readwrite /{name}/",
        ]);
        foreach (string command in commands.Append("auth enable"))
        {
            OwnCtl.RunHere([.. command.Split(' '), "--command-timeout=1m"], null, _endpoint, "3");
        }

        return cluster;
    }

    private string Ctl(string arguments) => Shell("$CTL --command-timeout=1m " + arguments);

    private string Shell(string script)
    {
        CommandResult result = ShellScript.Run($"cd \"$DIR\"; {script}", _folder, _endpoint);
        Assert.True(result.ExitCode == 0, $"{script}: {result.StderrText}");
        return result.StdoutText;
    }
}
