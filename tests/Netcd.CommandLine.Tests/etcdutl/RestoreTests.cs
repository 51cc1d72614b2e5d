using System.Formats.Tar;
using System.IO.Compression;

namespace Netcd.Etcdutl.Tests;

/// <summary>On an encrypted backup in the first format, of five revisions with a deletion and a compaction.</summary>
public sealed class RestoreTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory().FullName;

    public RestoreTests()
    {
        using var archive = new GZipStream(File.OpenRead(Path.Join(AppContext.BaseDirectory, "testdata", "backup-format-1.tar.gz")), CompressionMode.Decompress);
        TarFile.ExtractToDirectory(archive, _folder, overwriteFiles: false);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Fact]
    public async Task It_keeps_opening_with_the_hash_that_its_member_had()
    {
        Assert.Contains("\"firstRevision\":1,\"lastRevision\":5", await UtlRun.OutputOfAsync("backup", "list", _folder + "/backup", "-w", "json"));
        Assert.Contains(
            "revision 5, compacted at 3, HashKV 2496403218", await RestoreAsync("new", 5, "--bump-revision=0"));
    }

    [Fact]
    public async Task By_default_the_revision_is_raised_and_the_history_is_compacted()
    {
        string raised = await RestoreAsync("a", 3);

        Assert.Contains("revision 1000000003, compacted at 1000000003", raised);
        Assert.Contains("revision 3,", await RestoreAsync("b", 3, "--bump-revision=0"));
    }

    [Fact]
    public async Task Only_the_flags_decide_the_IDs()
    {
        static string IdsIn(string report) => report.Split(',')[0];
        string ids = IdsIn(await RestoreAsync("a", 3));

        Assert.Equal(ids, IdsIn(await RestoreAsync("b", 4, "--bump-revision=0")));
        Assert.NotEqual(ids, IdsIn(await RestoreAsync("c", 3, "--initial-cluster-token=other")));
        Assert.Contains("belong to different clusters", await UtlRun.FailureOfAsync(1, "recover", _folder + "/a", _folder + "/c"));
    }

    [Fact]
    public async Task A_file_in_the_place_of_a_folder_is_named_as_the_cause() =>
        Assert.Contains("key: file exists", await UtlRun.FailureOfAsync(1, "restore", _folder + "/backup", "--data-dir", _folder + "/key/new"));

    [Fact]
    public async Task The_only_timeline_is_deleted_only_with_force()
    {
        string location = _folder + "/backup";
        string name = string.Join('-', Path.GetFileName(Directory.GetDirectories(location).Single()).Split('-')[..2]);
        string[] delete = ["backup", "delete", location, "--timeline", name];

        Assert.Contains("there is no timeline 9", await UtlRun.FailureOfAsync(1, [.. delete[..^1], "9", "--force"]));
        Assert.Matches("has revisions 1 to 5.*add --force", await UtlRun.FailureOfAsync(1, delete));
        await RestoreAsync("still-there", 5);
        Assert.Matches("(?s)revisions 1 to 5.*lost.*Deleted", await UtlRun.OutputOfAsync([.. delete, "--force"]));
        Assert.Empty(Directory.GetFileSystemEntries(location));
    }

    /// <returns>What verify says of the directory.</returns>
    private async Task<string> RestoreAsync(string name, int revision, params string[] flags)
    {
        await UtlRun.OutputOfAsync([
            "restore", _folder + "/backup", "--key-file", _folder + "/key", $"--revision={revision}",
            "--data-dir", $"{_folder}/{name}", .. flags]);
        return await UtlRun.OutputOfAsync("verify", "--data-dir", $"{_folder}/{name}");
    }
}
