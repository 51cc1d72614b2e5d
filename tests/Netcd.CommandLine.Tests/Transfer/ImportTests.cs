using System.Text;
using Netcd.Client.Kv;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Output;
using Netcd.CommandLine.Tests.Scripting;
using Netcd.Etcdctl.Output;
using Netcd.Etcdctl.Transfer;
using Netcd.Restoring;
using Netcd.Restoring.Kubernetes;
using Netcd.TestSupport;
using static Netcd.CommandLine.Tests.Transfer.TransferServer;

namespace Netcd.CommandLine.Tests.Transfer;

[Collection(nameof(TransferServer))]
public sealed class ImportTests(TransferServer server)
{
    [LinuxFact]
    public async Task Only_the_requested_differences_are_written()
    {
        await server.ImportAsync(Lines("src/a=1", "src/b=2", "src/d=4", "dst/b=x", "dst/c=3", "dst/d=4"));
        string export = (await server.RunAsync("export", "src/")).Output;
        string[] exact = ["--dest-prefix=dst/", "--overwrite", "--prune"];

        ToolRun dry = await server.ImportAsync(export, [.. exact, "--dry-run"]);
        Assert.Equal("created dst/a\n+ 1\nchanged dst/b\n- x\n+ 2\ndeleted dst/c\n- 3\n", dry.Output);
        Assert.Equal(1, dry.ExitCode);
        ToolRun careful = await server.ImportAsync(export, "--dest-prefix=dst/");
        Assert.Equal((1, "different dst/b\n"), (careful.ExitCode, careful.Output));
        Assert.Equal("a=1 b=x c=3 d=4", await server.ContentAsync("dst/"));

        long before = await server.RevisionAsync();
        Assert.Equal(0, (await server.ImportAsync(export, exact)).ExitCode);
        Assert.Equal(0, (await server.ImportAsync(export, exact)).ExitCode);
        Assert.Equal(("a=1 b=2 d=4", before + 1), (await server.ContentAsync("dst/"), await server.RevisionAsync()));
    }

    [LinuxFact]
    public async Task Prune_refuses_input_that_may_lack_keys()
    {
        await server.ImportAsync(Lines("prune/a/1=1", "prune/b=2"));
        string part = (await server.RunAsync("export", "prune/a/")).Output;
        foreach (string input in (string[])["", part, Lines("prune/b=2"), """{"header":{}}"""])
        {
            Assert.Equal(3, (await server.ImportAsync(input, "--prune", "--prefix=prune/")).ExitCode);
        }

        Assert.Equal(128, (await server.ImportAsync(part, "--prune")).ExitCode);
        Assert.Equal(128, (await server.ImportAsync(part, "--prune", "--prefix=")).ExitCode);
        Assert.Equal("a/1=1 b=2", await server.ContentAsync("prune/"));
    }

    [LinuxFact]
    public async Task A_leased_key_becomes_permanent_only_on_request()
    {
        long live = (await server.Client.Leases.GrantAsync(3000)).ID;
        await server.Client.Kv.PutAsync("lease/owned", "old", live);
        string input = Lines("lease/owned=new") + $$"""
            {"key":"lease/alive","value":"v","lease":"{{live:x}}"}
            {"key":"lease/gone","value":"v","lease":"1"}
            {"key":"lease/lock/{{live:x}}","value":"","lease":"{{live:x}}"}
            """;

        ToolRun run = await server.ImportAsync(input, "--overwrite");
        Assert.Equal($"skipped lease/gone\nskipped lease/lock/{live:x}\n", run.Output);
        Assert.Equal("alive=v owned=new", await server.ContentAsync("lease/"));
        await server.ImportAsync(input, "--include-expired");
        await server.Client.Leases.RevokeAsync(live);
        Assert.Equal("gone=v", await server.ContentAsync("lease/"));
    }

    [LinuxFact]
    public async Task A_large_import_stays_within_the_limits_of_the_server()
    {
        string input = Lines(Enumerable.Range(100, 300).Select(static i => $"large/{i}={$"{i}",30_000}"));
        ToolRun refused = await server.ImportAsync(input + Lines($"large/z={new string('v', 600_000)}"));
        Assert.Contains("line 301", refused.Error);
        Assert.Equal("", await server.ContentAsync("large/"));

        Assert.Matches("^300 changes .* not atomic", (await server.ImportAsync(input)).Error);
        Assert.Contains(input, (await server.RunAsync("export", "large/", "--max-recv-bytes=1000000")).Output);
    }

    [LinuxTheory]
    [InlineData(3, 1)]
    [InlineData(300, 300)]
    public async Task A_concurrent_change_is_reported_and_kept(int keys, int expected)
    {
        using var output = new MemoryStream();
        var context = new ToolContext
        {
            Out = new TextOutput(output, isTerminal: false),
            Error = new TextOutput(Stream.Null, isTerminal: false),
            Environment = new Dictionary<string, string>(),
            Interrupts = new ToolRun(),
        };
        var options = new ImportOptions(null, null, Overwrites: true, Prunes: false, IncludesExpired: false);
        var report = new ImportReport(context, new ChangePrinter(context.Out, OutputFormat.Simple, "import"), false);
        var kv = new BulkKv(server.Client);
        string prefix = $"race{keys}/";
        string input = Lines(Enumerable.Range(0, keys).Select(i => $"{prefix}{i}=imported"));
        using var desired = new DesiredKeys(options);
        desired.Load(new MemoryStream(Encoding.UTF8.GetBytes(input)), isPipe: false, static _ => { });
        await server.Client.Kv.PutAsync(prefix + "2", "old");
        List<PlannedWrite> plan = await new RestorePlan(kv, desired, report.Omitted) { Overwrites = true }.MakeAsync();
        var objects = new ObjectWrites(kv, desired);
        await objects.AddAsync(plan);

        await server.Client.Kv.PutAsync(prefix + "2", "concurrent");
        await new ImportWriter(context, kv, desired, objects, report).WriteAsync(plan, 2 << 20);

        Assert.Equal((1, $"conflicting {prefix}2\n"), (report.Finish(), Encoding.UTF8.GetString(output.ToArray())));
        Assert.Contains("2=concurrent", await server.ContentAsync(prefix));
        Assert.Equal(expected, await server.Client.CountAsync(KeyRange.Prefix(prefix)));
    }

    [LinuxFact]
    public async Task The_password_prompt_stays_out_of_the_keys()
    {
        Assert.StartsWith("{", (await server.RunAsync("secret\n"u8.ToArray(), "export", "none/", "--user=u")).Output);
        Assert.Contains("ETCDCTL_PASSWORD", (await server.ImportAsync(Lines("none/a=1"), "--user=u")).Error);
    }
}
