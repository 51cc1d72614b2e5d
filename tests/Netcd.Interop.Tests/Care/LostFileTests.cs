using Netcd.Interop.Tests.Support;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Care;

public sealed class LostFileTests
{
    [ExtendedFact]
    public async Task Snapshot_rescues_a_swapped_directory_and_the_restored_database_is_never_rebuilt()
    {
        using var folder = new TempFolder();
        await using EtcdProcess server = await EtcdProcess.StartAsync(NetcdServer.Path);
        string database = server.DataDirectory + "/member/snap/db";
        Assert.Equal(0, Ctl("user", "add", "root:secret").ExitCode);
        Assert.Equal(0, Ctl("auth", "enable").ExitCode);
        Assert.Equal(0, Ctl("put", "k", "v").ExitCode);

        await File.WriteAllTextAsync(database + ".copy", "another file");
        File.Move(database + ".copy", database, overwrite: true);
        await server.Log.LineAsync("the data directory is lost");
        Assert.Matches("snapshot save rescued-[0-9a-f]+[.]db --consistency=s", string.Concat(server.Log.Lines));
        await Soon.TrueAsync(() => Ctl("put", "late", "v").StderrText.Contains("deleted or replaced"));
        Assert.Equal(0, Ctl("snapshot", "save", folder["rescued"], "--consistency=s").ExitCode);
        await server.TerminateAsync();
        Directory.Delete(server.DataDirectory, recursive: true);
        string[] restore = ["snapshot", "restore", folder["rescued"], "--data-dir", server.DataDirectory];
        Assert.Equal(0, OwnUtl.Run(restore).ExitCode);
        await server.RestartAsync();
        Assert.Equal("k\nv\n", Ctl("get", "k").StdoutText);

        await server.TerminateAsync();
        File.Delete(database);
        await Assert.ThrowsAnyAsync<Exception>(() => server.RestartAsync());
        await server.Log.LineAsync("does not hold its whole history");

        CommandResult Ctl(params string[] words) =>
            OwnCtl.RunHere(["--user=root:secret", .. words], null, server.Endpoint, "3");
    }
}
