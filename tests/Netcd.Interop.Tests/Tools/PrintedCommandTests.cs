using System.Text.RegularExpressions;
using Netcd.Interop.Tests.Support;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Tools;

/// <summary>A shell reads the names and paths in printed commands and variables as text.</summary>
public sealed class PrintedCommandTests
{
    private const string Awkward = "a b$(echo x)'\"\\\t";

    [ExtendedTheory]
    [InlineData("2")]
    [InlineData("3")]
    public async Task The_variables_of_member_add_hold_the_name(string api)
    {
        await using EtcdProcess server =
            await EtcdProcess.StartAsync(NetcdServer.Path, new EtcdOptions { Arguments = ["--enable-v2"] });
        string url = (api == "3" ? "--peer-urls=" : "") + $"http://127.0.0.1:{FreePorts.Take(1)[0]}";

        string output = OwnCtl.RunHere(["member", "add", Awkward, url], null, server.ClientUrl, api).StdoutText;

        Assert.Equal(Awkward, Shell(output[output.IndexOf("ETCD_NAME", StringComparison.Ordinal)..], "\"$ETCD_NAME\""));
        Assert.Contains("ETCD_INITIAL_CLUSTER_STATE=\"existing\"", output);
    }

    [ExtendedFact]
    public async Task A_refusal_of_the_server_holds_its_path()
    {
        using var files = new TempFolder();
        await using EtcdProcess server =
            await EtcdProcess.StartAsync(NetcdServer.Path, new EtcdOptions { DataDirectory = files[Awkward] });
        await server.TerminateAsync();
        Directory.Delete(server.DataDirectory + "/member/wal", recursive: true);

        string text = OwnCheck.Errors(server.DataDirectory);

        Assert.Equal(
            server.DataDirectory + "/member/snap/db",
            Shell("", Regex.Match(text, "snapshot restore (.*) --skip-hash-check").Groups[1].Value));
    }

    private static string Shell(string setup, string word) =>
        ProcessRunner.Run("bash", ["-c", $"{setup}\nprintf %s {word}"], Ctl.Timeout).StdoutText;
}
