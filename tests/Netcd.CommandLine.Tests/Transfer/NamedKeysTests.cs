using System.Diagnostics;
using Netcd.Client.Kv;
using Netcd.CommandLine.Tests.Scripting;
using Netcd.Processes;
using Netcd.TestSupport;

namespace Netcd.CommandLine.Tests.Transfer;

/// <summary>Commands that copy keys write the keys that were meant, and no others.</summary>
[Collection(nameof(TransferServer))]
public sealed class NamedKeysTests(TransferServer server)
{
    [LinuxTheory]
    [InlineData("named/7")]
    [InlineData("-named\t$(x)'")]
    public async Task The_advice_for_a_compacted_key_restores_only_that_key(string key)
    {
        using var files = new TempFolder();
        await server.Client.Kv.PutAsync(key, "v");
        await server.Client.Kv.PutAsync(key + "0", "neighbor");
        await server.RunAsync("snapshot", "save", files["db"]);
        await server.Client.Kv.DeleteAsync(KeyRange.Prefix(key));
        await server.Client.Kv.CompactAsync((await server.Client.Kv.PutAsync("named", "later")).Header.Revision);

        string advice = (await server.RunAsync("undelete", "--", key)).Error;
        await TransferServer.FollowAdviceAsync(advice.Replace("BACKUP --at TIME", files["db"]));

        Assert.Equal("=v", await server.ContentAsync(key));
    }

    [LinuxTheory]
    [InlineData("""{"key":"L2I2NC9h","create_revision":2,"mod_revision":2,"version":1,"value":"MQ=="}""", 3)]
    [InlineData("""{"key":"L2I2NC9h","value":"/w=="}""", 3)]
    [InlineData("""{"key":"Zm9v","value":"YmFy"}""", 3)]
    [InlineData("""{"key":"bits","value":"true"}""", 0)]
    [InlineData("""{"key":"L2I2NC9i","value":"plain text"}""", 0)]
    [InlineData("""{"key":"/b64/secret","value":"MQ=="}""", 0)]
    [InlineData("""{"key_base64":"L2I2NC9j","value_base64":"MQ=="}""", 0)]
    [InlineData("""{"export":"begin"}{"key":"L2I2NC9k","value":"MQ=="}{"export":"end"}""", 0)]
    public async Task Entries_of_get_are_not_imported_as_text(string input, int status)
    {
        ToolRun run = await server.ImportAsync(input);

        Assert.Equal((status, status != 0), (run.ExitCode, run.Error.Contains("base64")));
    }

    [LinuxFact]
    public async Task A_restarted_mirror_deletes_only_its_copies_of_deleted_keys()
    {
        await server.ImportAsync(TransferServer.Lines(
            "from/gone=1", "from/changed=1", "from/reused=1", "from/kept=1", "to/gone=1", "to/changed=1",
            "to/reused=own", "to/local=own"));
        await server.Client.Kv.PutAsync("from/changed", "2");
        foreach (string name in (string[])["gone", "changed", "reused"])
        {
            await server.Client.Kv.DeleteAsync("from/" + name);
        }

        string url = server.Client.Options.Endpoints[0];
        using Process mirror = Process.Start(new ProcessStartInfo(
            NetcdServer.Tools.Etcdctl, ["--endpoints", url, "make-mirror", "--prefix=from/", "--dest-prefix=to/", url])
        {
            RedirectStandardError = true,
        })!;
        try
        {
            Assert.EndsWith(
                "\"to/local\", \"to/reused\"", await Soon.Async(mirror.StandardError.ReadLineAsync()));
            Assert.Equal("kept=1 local=own reused=own", await server.ContentAsync("to/"));
        }
        finally
        {
            mirror.Kill();
            await mirror.WaitForExitAsync();
        }
    }
}
