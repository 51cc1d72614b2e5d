using Netcd.Client.Kv;
using Netcd.CommandLine.Tests.Scripting;
using Netcd.TestSupport;
using static Netcd.CommandLine.Tests.Transfer.TransferServer;

namespace Netcd.CommandLine.Tests.Transfer;

[Collection(nameof(TransferServer))]
public sealed class PruneSlipTests(TransferServer server)
{
    private const string Original = "prod-eu/a=1 prod/db/a=2 prod/db/b=3 prod/web=4 staging/a=5";

    [LinuxTheory]
    [InlineData("export slip/stagin/", "--dest-prefix=slip/prod/", "has no keys")]
    [InlineData("export slip/staging/", "--dest-prefix=slip/prod", "becomes \"slip/proda\"")]
    [InlineData("export slip/staging", "--dest-prefix=slip/prod/", "becomes \"slip/prod//a\"")]
    [InlineData("export slip/staging", "--dest-prefix=slip/prod", "add the final slash")]
    [InlineData("get --prefix slip/prod/db/ -w json", "--prefix=slip/prod/", "begin with \"slip/prod/db/\"")]
    [InlineData("export slip/prod/", "--prefix=slip/prod/", "line 4: \"slip/prd/web\" is outside")]
    public async Task A_slip_deletes_nothing_unless_it_is_forced(string source, string flag, string problem)
    {
        await ResetAsync();
        string input = (await server.RunAsync(source.Split(' '))).Output.Replace("prod/web", "prd/web");

        ToolRun refused = await server.ImportAsync(input, "--overwrite", "--prune", flag);

        Assert.Matches($"{problem}.*would have deleted .*\"slip/prod/web\".*--force", refused.Error);
        Assert.Equal((3, Original), (refused.ExitCode, await server.ContentAsync("slip/")));
        ToolRun forced = await server.ImportAsync(input, "--overwrite", "--prune", flag, "--force");
        Assert.DoesNotContain("web", await server.ContentAsync("slip/"));
        await FollowAdviceAsync(forced);
        Assert.Equal(Original, await server.ContentAsync("slip/"));
    }

    [LinuxTheory]
    [InlineData("export slip/")]
    [InlineData("export --prefix slip/prod/")]
    [InlineData("export slip/prod/ --prefix")]
    [InlineData("export --prefix=slip/prod/")]
    [InlineData("get --prefix slip/ -w json")]
    [InlineData("get --prefix slip/prod/ -w json")]
    public async Task Input_that_covers_the_prefix_prunes_it(string source)
    {
        await ResetAsync();
        string input = (await server.RunAsync(source.Split(' '))).Output;
        await server.Client.Kv.PutAsync("slip/prod/surplus", "6");

        ToolRun run = await server.ImportAsync(input, "--prune", "--prefix=slip/prod/");

        Assert.Equal((0, "", Original), (run.ExitCode, run.Output, await server.ContentAsync("slip/")));
        Assert.Contains("Import: 1 deleted, 3 unchanged.\nDeleted 1 key: \"slip/prod/surplus\"\n", run.Error);
    }

    [LinuxTheory]
    [InlineData("slip/prd/web=4", 3)]
    [InlineData("slip/staging/web=4", 0)]
    public async Task A_file_without_marks_may_have_other_prefixes_but_no_typo(string other, int status)
    {
        await ResetAsync();
        using var files = new TempFolder();
        await File.WriteAllTextAsync(files["keys"], Lines("slip/prod/db/a=2", other));

        ToolRun run = await server.RunAsync("import", files["keys"], "--prune", "--prefix=slip/prod/");

        Assert.Equal(status, run.ExitCode);
    }

    [LinuxTheory]
    [InlineData("export slip/staging/", "--dest-prefix=/", true)]
    [InlineData("export slip/staging/", "--dest-prefix=", true)]
    [InlineData("export /", "--prefix=/", false)]
    public async Task Pruning_everything_needs_force_unless_it_was_exported(string source, string flag, bool isSlip)
    {
        await ResetAsync();
        await server.Client.Kv.PutAsync("/slip", "1");
        string input = (await server.RunAsync(source.Split(' '))).Output;

        ToolRun run = await server.ImportAsync(input, "--dry-run", "--prune", flag);
        ToolRun forced = await server.ImportAsync(input, "--dry-run", "--prune", flag, "--force");

        Assert.Equal((isSlip, isSlip), (run.ExitCode > 1, run.Error.Contains("add --force")));
        Assert.Contains("Dry run:", forced.Error);
    }

    [LinuxTheory]
    [InlineData("--dest-prefix")]
    [InlineData("--password")]
    public async Task A_flag_without_its_value_does_not_swallow_dry_run(string flag)
    {
        long before = await server.RevisionAsync();

        ToolRun run = await server.ImportAsync(Lines("swallow/a=1"), "--prefix=swallow/", flag, "--dry-run");

        Assert.Contains($"{flag} needs a value", run.Error);
        Assert.Equal((128, before), (run.ExitCode, await server.RevisionAsync()));
    }

    [LinuxFact]
    public async Task Leased_keys_are_kept_and_listed_unless_pruning_is_forced()
    {
        await ResetAsync();
        string input = (await server.RunAsync("export", "slip/")).Output;
        await server.Client.Kv.PutAsync("slip/worker", "6", (await server.Client.Leases.GrantAsync(3000)).ID);

        ToolRun run = await server.ImportAsync(input, "--prune", "--prefix=slip/");

        Assert.Equal((0, "kept slip/worker\n"), (run.ExitCode, run.Output));
        Assert.Equal(Original + " worker=6", await server.ContentAsync("slip/"));
        await server.ImportAsync(input, "--prune", "--prefix=slip/", "--force");
        Assert.Equal(Original, await server.ContentAsync("slip/"));
    }

    private async Task ResetAsync()
    {
        await server.Client.Kv.DeleteAsync(KeyRange.Prefix("slip/"));
        await server.ImportAsync(Lines(Original.Split(' ').Select(static pair => "slip/" + pair)));
    }
}
