using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.Interop.Tests.Cluster;
using Netcd.Interop.Tests.Support;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Tools;

/// <summary>doctor, history, undelete, export and import in front of netcd and of real etcd.</summary>
public sealed class CareCommandTests
{
    public static TheoryData<string> Kinds => ["subject", "3.4", "3.5", .. RealEtcd.LaterLines.TakeLast(1)];

    [ExtendedTheory]
    [MemberData(nameof(Kinds))]
    public async Task What_was_deleted_comes_back_and_the_past_of_a_key_is_told(string kind)
    {
        await using EtcdProcess server = await EtcdProcess.StartAsync(Subject.Named(kind).Etcd);
        Run(server, "put", "config/a", "one");
        Run(server, "put", "config/a", "two\nlines");
        Run(server, "put", "config/b", "kept");
        Run(server, "put", "config/c", "gone");
        Run(server, "del", "--prefix", "config/");
        Run(server, "put", "config/c", "here again");

        Assert.Matches(
            @"^6 \S+ deleted\n3 \S+ changed two\\nlines\n2 \S+ created one\n$",
            Run(server, "history", "config/a").StdoutText);
        Assert.Equal("config/a\nconfig/b\n", Lines(Run(server, "undelete", "--prefix", "--dry-run", "config/")));
        Assert.Equal("", Run(server, "get", "config/a").StdoutText);
        Assert.Equal("config/a\nconfig/b\n", Lines(Run(server, "undelete", "--prefix", "config/")));
        Assert.Equal("config/a\ntwo\nlines\nconfig/b\nkept\nconfig/c\nhere again\n", Run(server, "get", "--prefix", "config/").StdoutText);

        CommandResult different = OwnCtl.RunHere(["diff", "--from", "4", "--to", "7", "config/"], null, server.Endpoint, "3");
        Assert.Equal((1, "deleted config/a\n- two\n- lines\ndeleted config/b\n- kept\ncreated config/c\n+ here again\n"), (different.ExitCode, different.StdoutText));
        Assert.Equal("", Run(server, "diff", "--from", "4", "--to", "4").StdoutText);

        CommandResult json = OwnCtl.RunHere(["diff", "--from=3", "--to=4", "-w", "json"], null, server.Endpoint, "3");
        Assert.Equal(
            """{"changes":[{"kind":"created","key":"Y29uZmlnL2I=","after":{"mod_revision":4,"value":"a2VwdA=="}}]}""",
            json.StdoutText.TrimEnd());
        Assert.Equal(2, OwnCtl.RunHere(["diff", "--from=999"], null, server.Endpoint, "3").ExitCode);

        CommandResult nothing = OwnCtl.RunHere(["undelete", "config/"], null, server.Endpoint, "3");
        Assert.Equal(1, nothing.ExitCode);
        Assert.EndsWith("add --prefix.\nError: no deleted key is named \"config/\"\n", nothing.StderrText);

        using var files = new TempFolder();
        string export = Run(server, "export", "config/").StdoutText;
        Run(server, "snapshot", "save", files["db"]);
        Assert.Equal(export, Run(server, "export", "config/", "--from", files["db"]).StdoutText);
        await File.WriteAllTextAsync(files["export"], export);
        Run(server, "del", "config/a");
        Run(server, "put", "config/b", "changed");
        Run(server, "put", "config/d", "surplus");
        Run(server, "import", files["export"], "--overwrite", "--prune", "--prefix=config/");
        Assert.Equal(export, Run(server, "export", "config/").StdoutText);
    }

    [ExtendedTheory]
    [InlineData("subject")]
    [InlineData("3.5")]
    public async Task The_doctor_tells_who_is_missing_and_what_to_do(string kind)
    {
        await using ProcessCluster cluster = await ProcessCluster.StartAsync(new ClusterOptions { Kinds = [.. Enumerable.Repeat(Subject.Named(kind), 3)] });
        await cluster.RunAsync(async () =>
        {
            ClusterMember leader = await cluster.LeaderAsync();
            CommandResult healthy = Run(leader.Process, "doctor");
            Assert.StartsWith("Healthy. 3 of 3 members up; tolerates 1 failure.\n", healthy.StdoutText, StringComparison.Ordinal);

            ClusterMember lost = cluster.Members.First(m => m != leader);
            await lost.Process.KillAsync();
            CommandResult ill = OwnCtl.RunHere(["doctor"], null, leader.Process.Endpoint, "3");
            Assert.Equal(1, ill.ExitCode);
            Assert.StartsWith($"Degraded. 2 of 3 members up. One more failure stops writes.\nRestart {lost.Name}.", ill.StdoutText, StringComparison.Ordinal);
        });
    }

    [ExtendedFact]
    public async Task The_doctor_finds_floods_of_events_and_plain_secrets_of_Kubernetes()
    {
        await using EtcdProcess server = await EtcdProcess.StartAsync(RealEtcd.V35.Etcd);
        await using var client = new EtcdClient(server.Endpoint);
        await client.Kv.PutAsync("/registry/secrets/default/a", "k8s:enc:aescbc:v1:");
        Assert.DoesNotContain("Kubernetes", Run(server, "doctor").StdoutText);

        await client.Kv.PutAsync("/registry/secrets/default/a", "k8s\0plain");
        foreach (int[] events in Enumerable.Range(0, 10_000).Chunk(125))
        {
            await client.Kv.Txn().Then([.. events.Select(static i => Operation.Put($"/registry/events/default/{i}", ""))]).CommitAsync();
        }

        string findings = Run(server, "doctor").StdoutText;
        Assert.Contains("10000 of 10001 keys are under /registry/events/", findings);
        Assert.Contains("Kubernetes stores secrets unencrypted", findings);
    }

    private static string Lines(CommandResult result) => string.Concat(result.StdoutText.Split('\n', StringSplitOptions.RemoveEmptyEntries).Order(StringComparer.Ordinal).Select(static line => line + "\n"));

    private static CommandResult Run(EtcdProcess server, params string[] arguments)
    {
        CommandResult result = OwnCtl.RunHere(arguments, null, server.Endpoint, "3");
        Assert.True(result.ExitCode == 0, result.StderrText);
        return result;
    }
}
