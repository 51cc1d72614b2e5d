using System.Text.Json;
using Netcd.Interop.Tests.Support;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Starting;

public sealed class CheckTests
{
    private static readonly string Archives = Path.Join(RepositoryPaths.TestData, "datadir");

    // The samples of markers need their peers to start, so MarkerSampleTests checks them offline.
    public static TheoryData<string> Samples =>
    [
        .. Directory.GetFiles(Archives, "*.tar.br", SearchOption.AllDirectories)
            .Select(static path => Path.GetRelativePath(Archives, path)[..^".tar.br".Length])
            .Where(static name => !name.StartsWith("markers", StringComparison.Ordinal))
            .Where(static name => !name.Contains("backup", StringComparison.Ordinal)).Order(StringComparer.Ordinal),
    ];

    [ExtendedTheory]
    [MemberData(nameof(Samples))]
    public async Task Check_predicts_the_start_of_a_stored_sample_and_changes_no_byte(string name)
    {
        using var files = new TempFolder();
        string directory = Path.GetDirectoryName(
            Directory.GetDirectories(Fixtures.Unpack(name, files), "member", SearchOption.AllDirectories)[0])!;
        string[] before = DirectoryDigest.Of(directory);

        // A member of three would otherwise dial the fixed ports of its peers.
        string[] flags = name.EndsWith("three", StringComparison.Ordinal) ? ["--force-new-cluster"] : [];
        JsonElement report = OwnCheck.Run(directory, flags);
        Assert.Equal(before, DirectoryDigest.Of(directory));
        Assert.True(report.GetProperty("ok").GetBoolean(), $"{report}");
        Assert.Equal(name.StartsWith("s34", StringComparison.Ordinal), $"{report}".Contains("only way back"));
        Assert.True(name[0] == 'n' || name[0] == 's' == $"{report}".Contains("web console"), $"{report}");

        await using EtcdProcess server = await EtcdProcess.StartAsync(
            NetcdServer.Path, new EtcdOptions { DataDirectory = directory, EmulatedVersion = null, Arguments = flags });
        string Logged(string message, string field) => $"{server.Log.Messages(message).First().GetProperty(field)}";
        string Predicted(string field) => $"{report.GetProperty(field)}";
        Assert.Equal(Predicted("plan"), Logged("chose a startup plan", "plan"));
        Assert.Equal(Predicted("memberID"), Logged("restarting local member", "local-member-id"));
        Assert.Equal(Predicted("clusterID"), Logged("restarting local member", "cluster-id"));
        Assert.StartsWith(Predicted("emulatedVersion"), Logged("starting etcd server", "local-server-version"));
    }

    [ExtendedTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Beside_a_running_member_check_takes_no_lock_writes_nothing_and_opens_no_socket(bool isEtcd)
    {
        using var files = new TempFolder();
        await using EtcdProcess server = await EtcdProcess.StartAsync(isEtcd ? RealEtcd.V35.Etcd : NetcdServer.Path);

        // Without the variable, the runtime of a build that is not native opens a socket for debuggers.
        CommandResult result = ProcessRunner.Run("strace", [
            "-f", "-o", files["trace"], "-E", "DOTNET_EnableDiagnostics=0", "-y", "-e", "trace=%file,%net,flock,fcntl",
            NetcdServer.Path, "check", "--data-dir", server.DataDirectory], Ctl.Timeout);

        Assert.True(result.ExitCode == 0, result.StdoutText + result.StderrText);
        Assert.Contains("would restart", result.StdoutText);
        Assert.Contains("a running member has in use", result.StdoutText);
        Assert.Equal(isEtcd, result.StdoutText.Contains("precaution:", StringComparison.Ordinal));
        Assert.Equal(isEtcd, result.StdoutText.Contains("self-repair", StringComparison.Ordinal));
        string[] calls = File.ReadAllLines(files["trace"]);
        Assert.DoesNotContain(calls, static call => call.Contains("socket(", StringComparison.Ordinal));
        Assert.All(
            calls.Where(call => call.Contains(server.DataDirectory, StringComparison.Ordinal)),
            static call => Assert.DoesNotMatch("O_RDWR|O_WRONLY|flock|SETLK|mkdir|unlink|rename", call));
    }
}
