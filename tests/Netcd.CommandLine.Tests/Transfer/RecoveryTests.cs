using Netcd.Client.Kv;
using Netcd.CommandLine.Tests.Scripting;
using Netcd.TestSupport;
using static Netcd.CommandLine.Tests.Transfer.TransferServer;

namespace Netcd.CommandLine.Tests.Transfer;

[Collection(nameof(TransferServer))]
public sealed class RecoveryTests(TransferServer server)
{
    [LinuxFact]
    public async Task The_cluster_and_its_snapshot_export_the_same_binary_keys()
    {
        // There are enough keys for the scan to narrow its range, also to prefixes that end with 0xff.
        var random = new Random(1);
        string[] keys =
        [
            .. Enumerable.Range(0, 22_000)
                .Select(_ => Convert.ToBase64String([(byte)'~', .. random.GetItems<byte>([0xfe, 0xff], 24)]))
                .Distinct(),
        ];
        await server.ImportAsync(
            string.Concat(keys.Select(static key => $$"""{"key_base64":"{{key}}","value_base64":"{{key}}"}""")));
        string revision = $"--rev={await server.RevisionAsync()}";
        await server.Client.Kv.DeleteAsync(KeyRange.Prefix("~"));
        using var files = new TempFolder();
        await server.RunAsync("snapshot", "save", files["db"]);
        string[] offline = ["export", "~", "--from", files["db"]];

        ToolRun live = await server.RunAsync("export", "~", revision);
        Assert.StartsWith($"Exported {keys.Length} keys", live.Error);
        Assert.Equal(live.Output, (await server.RunAsync([.. offline, revision])).Output);
        Assert.StartsWith("Exported 0 keys", (await server.RunAsync(offline)).Error);
        Assert.Contains("but not 9999999", (await server.RunAsync([.. offline, "--rev=9999999"])).Error);

        byte[] snapshot = await File.ReadAllBytesAsync(files["db"]);
        snapshot[snapshot.Length / 2] ^= 1;
        await File.WriteAllBytesAsync(files["db"], snapshot);
        ToolRun damaged = await server.RunAsync(offline);
        Assert.Equal((1, ""), (damaged.ExitCode, damaged.Output));
    }

    [LinuxFact]
    public async Task Undelete_revives_an_earlier_deletion_only_on_request()
    {
        string[] undelete = ["undelete", "--prefix", "allow/"];
        await server.ImportAsync(Lines("allow/a=1", "allow/b=2", "allow/c=3"));
        long intended = (await server.Client.Kv.DeleteAsync("allow/a")).Header.Revision;
        await server.Client.Kv.DeleteAsync(KeyRange.Prefix("allow/"));

        Assert.StartsWith(
            $"Revision {intended + 1} deleted allow/b, allow/c\nRevision {intended} deleted allow/a\nError",
            (await server.RunAsync(undelete)).Error);
        Assert.Equal(0, (await server.RunAsync([.. undelete, $"--rev={intended + 1}"])).ExitCode);
        Assert.Contains("already undone", (await server.RunAsync(undelete)).Error);
        Assert.Equal("b=2 c=3", await server.ContentAsync("allow/"));
        Assert.Equal("allow/a\n", (await server.RunAsync([.. undelete, "--since=1"])).Output);

        await server.Client.Kv.DeleteAsync(KeyRange.Prefix("allow/"));
        await server.Client.Kv.CompactAsync(await server.RevisionAsync());
        Assert.Matches("etcdctl export allow/ --from .* import -", (await server.RunAsync(undelete)).Error);
    }
}
