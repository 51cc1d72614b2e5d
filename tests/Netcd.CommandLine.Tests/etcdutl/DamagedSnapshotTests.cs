namespace Netcd.Etcdutl.Tests;

/// <summary>A file that cannot be restored is refused with its cause.</summary>
public sealed class DamagedSnapshotTests
{
    [Theory]
    [InlineData("gzip", "is compressed with gzip")]
    [InlineData("half", "is truncated")]
    [InlineData("whole pages", "is truncated")]
    [InlineData("half a checksum", "is truncated")]
    [InlineData("wrong checksum", "does not match its checksum")]
    public async Task Status_and_restore_name_the_damage(string damage, string cause)
    {
        using var folder = new DataFolder();
        byte[] whole = File.ReadAllBytes(folder.Snapshot);
        File.WriteAllBytes(folder.Snapshot, damage switch
        {
            "gzip" => File.ReadAllBytes(Path.Join(AppContext.BaseDirectory, "s35-single.snapshot.gz")),
            "half" => whole[..(whole.Length / 2)],
            "whole pages" => whole[..16384],
            "half a checksum" => whole[..^16],
            _ => [.. whole[..^1], (byte)~whole[^1]],
        });

        UtlRun status = await UtlRun.OfAsync("snapshot", "status", folder.Snapshot);
        string restore =
            await UtlRun.FailureOfAsync(1, "snapshot", "restore", folder.Snapshot, "--data-dir", folder.Data);

        Assert.Equal(1, status.ExitCode);
        Assert.Contains(cause, status.Error);
        Assert.Contains(cause, restore);
        Assert.DoesNotContain("--skip-hash-check", restore);
    }

    [Fact]
    public async Task Status_warns_only_about_a_database_without_a_checksum()
    {
        using DataFolder folder = await DataFolder.RestoredAsync();
        Assert.Equal("", (await UtlRun.OfAsync("snapshot", "status", folder.Snapshot)).Error);

        UtlRun database = await UtlRun.OfAsync("snapshot", "status", folder.Database);
        Assert.Equal(0, database.ExitCode);
        Assert.Contains("has no checksum", database.Error);
    }
}
