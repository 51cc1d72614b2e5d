using System.Text.RegularExpressions;
using Netcd.Primitives;
using Netcd.Processes;
using Netcd.TestSupport;

namespace Netcd.CommandLine.Tests.Scripting;

/// <summary>What the tools report about a member.</summary>
[Collection(nameof(SharedServer))]
public sealed class MemberReportTests(SharedServer server)
{
    [LinuxFact]
    public async Task The_fields_of_a_status_have_the_term_once() =>
        Assert.Single(Regex.Matches(await OutputAsync(server.Process, "endpoint status -w fields"), "RaftTerm"));

    [LinuxTheory]
    [InlineData("simple", "netcd VERSION on n0")]
    [InlineData("table", "netcd VERSION on n0")]
    [InlineData("json", "\"release\":\"VERSION\"")]
    public Task Top_shows_the_release(string format, string expected) => Poll.UntilAsync(
        "the release",
        TimeSpan.FromSeconds(30),
        async () => (await OutputAsync(server.Process, $"top --interval=50ms -w {format}"))
            .Contains(expected.Replace("VERSION", ProductVersion.Netcd)));

    [LinuxTheory]
    [InlineData("n0", 1, "only 0 would remain")]
    [InlineData("typo", 128, "The members are")]
    public async Task Waiting_to_stop_a_member_ends_if_it_can_never_succeed(string name, int status, string reason)
    {
        ToolRun run = await new ToolRun().RunAsync(["etcdctl", .. server.Flags, "member", "can-stop", name, "--wait"]);

        Assert.Contains(reason, run.Output + run.Error);
        Assert.Equal(status, run.ExitCode);
    }

    [ExtendedFact]
    public async Task Doctor_shows_the_release_a_restore_and_settings_that_wait_for_a_restart()
    {
        using var files = new TempFolder();
        var ports = FreePorts.Take(2);
        (string client, string peer) = ($"http://127.0.0.1:{ports[0]}", $"http://127.0.0.1:{ports[1]}");
        await OutputAsync(server.Process, $"snapshot save {files["db"]}");
        await new ToolRun().RunAsync(
            "etcdutl", "snapshot", "restore", files["db"], "--data-dir", files["data"], "--name=r",
            $"--initial-cluster=r={peer}", $"--initial-advertise-peer-urls={peer}");
        string settings = $"name: r\ndata-dir: {files["data"]}\nlisten-client-urls: {client}\nemulated-version: '3.5'\n"
            + $"advertise-client-urls: {client}\nlisten-peer-urls: {peer}\ninitial-advertise-peer-urls: {peer}\n";
        await File.WriteAllTextAsync(files["etcd.yml"], settings + "max-txn-ops: 200\nforce-new-cluster: true\n");
        await using EtcdProcess restored = await EtcdProcess.StartAsync(
            NetcdServer.Path,
            new EtcdOptions { Ports = (ports[0], ports[1]), Arguments = ["--config-file", files["etcd.yml"]] });

        await File.WriteAllTextAsync(files["etcd.yml"], settings + "log-level: info\nquota-backend-bytes: 99999999\n");
        string report = await DoctorAsync(restored, static text => text.Contains("differs from"));

        Assert.Contains("configuration file in max-txn-ops and quota-backend-bytes\n", report);
        Assert.Contains($"netcd {ProductVersion.Netcd} on r", report);
        Assert.Contains("r started from a restore\n", report);

        // The variable may have been set for this command only, while the shell has that of another cluster.
        ToolRun run = await new ToolRun { Environment = { ["ETCDCTL_ENDPOINTS"] = client } }
            .RunAsync("etcdctl", "--command-timeout=30s", "doctor");
        Assert.Contains($"Run the commands above with the same ETCDCTL_ENDPOINTS={client}\n", run.Output);
        Assert.DoesNotContain("ETCDCTL_ENDPOINTS", report);

        await restored.TerminateAsync();
        await restored.RestartAsync();
        report = await DoctorAsync(restored, static text => text.Contains("r started"));
        Assert.DoesNotMatch("from a restore|differs from", report);
    }

    private static Task<string> DoctorAsync(EtcdProcess member, Func<string, bool> isReady) => Poll.UntilAsync(
        "the report",
        TimeSpan.FromMinutes(1),
        async () => await OutputAsync(member, "doctor") is var text && isReady(text) ? text : null);

    private static async Task<string> OutputAsync(EtcdProcess member, string command) => (await new ToolRun().RunAsync(
        ["etcdctl", $"--endpoints={member.ClientUrl}", "--command-timeout=30s", .. command.Split(' ')])).Output;
}
