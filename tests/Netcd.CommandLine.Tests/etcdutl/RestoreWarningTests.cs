using System.Formats.Tar;
using System.IO.Compression;

namespace Netcd.Etcdutl.Tests;

/// <summary>Uses a stored backup of five revisions.</summary>
public sealed class RestoreWarningTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;

    public RestoreWarningTests()
    {
        string path = Path.Join(AppContext.BaseDirectory, "testdata", "backup-format-1.tar.gz");
        using var archive = new GZipStream(File.OpenRead(path), CompressionMode.Decompress);
        TarFile.ExtractToDirectory(archive, _folder, overwriteFiles: false);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(false, "--revision=3")]
    [InlineData(true, "--revision=3", "--bump-revision=0")]
    [InlineData(false, "--revision=3", "--bump-revision=1", "--mark-compacted")]
    [InlineData(false, "--revision=3", "--bump-revision=1000000002", "--mark-compacted")]
    [InlineData(false)]
    public async Task A_restore_that_takes_revisions_back_says_so(bool warns, params string[] flags)
    {
        UtlRun run = await RunAsync(["restore", "--data-dir", _folder + "/new", .. flags]);
        Assert.Equal((0, warns), (run.ExitCode, run.Error.Contains("again without --bump-revision")));
    }

    [Theory]
    [InlineData(false, "1000000000")]
    [InlineData(true, "99000000000000")]
    public async Task A_bump_that_outruns_the_clock_says_so(bool warns, string bump)
    {
        UtlRun run = await RunAsync(
            "restore", "--data-dir", _folder + "/new", "--bump-revision", bump, "--mark-compacted");
        Assert.Equal((0, warns), (run.ExitCode, run.Error.Contains("ahead of the one that the clock gives")));
    }

    [Fact]
    public async Task Verify_and_restore_fail_if_a_newer_timeline_has_lost_its_files()
    {
        string[] old = Path.GetFileName(Directory.GetDirectories(_folder + "/backup")[0]).Split('-');
        Directory.CreateDirectory($"{_folder}/backup/9-abcd00-{old[2]}-{old[3]}-29990101T000000.0000000Z");
        Assert.Equal(1, (await RunAsync("backup", "verify")).ExitCode);
        Assert.Contains("--revision=5", (await RunAsync("restore", "--data-dir", _folder + "/new")).Error);
    }

    [Fact]
    public async Task A_time_after_the_last_recording_prints_a_command_for_the_newest_state()
    {
        UtlRun refused = await RunAsync("restore", "--data-dir", _folder + "/new", "--at", "2999-01-01");
        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("no later change is recorded", refused.Error);

        string advice = refused.Error.Split("  etcdutl ")[1].Trim().Replace("'", "");
        Assert.StartsWith("Restored revision 5 ", (await UtlRun.OfAsync(advice.Split(' '))).Output);
    }

    private Task<UtlRun> RunAsync(params string[] words) =>
        UtlRun.OfAsync([.. words, _folder + "/backup", "--key-file", _folder + "/key"]);
}
