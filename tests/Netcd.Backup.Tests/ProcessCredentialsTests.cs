using Netcd.Backup.Stores;
using Netcd.TestSupport;

namespace Netcd.Backup.Tests;

public sealed class ProcessCredentialsTests
{
    [LinuxFact]
    public async Task A_command_that_hangs_is_stopped_and_run_again()
    {
        using var folder = new TempFolder();
        var clock = new ManualTimeProvider();
        string command = $"cd '{folder.Path}'; [ -e pid ] || {{ echo $$ > new; mv new pid; sleep 600; }}; "
            + """echo '{"Version": 1, "AccessKeyId": "id", "SecretAccessKey": "s"}'""";
        var source = new ProcessCredentials("default", command) { Clock = clock };
        Task<AwsCredentials> hung = Task.Run(source.Fetch);
        await Soon.TrueAsync(() => File.Exists(folder["pid"]), static () => "the command has not started");

        clock.Advance(TimeSpan.FromMinutes(1));

        Assert.Contains("was stopped", (await Assert.ThrowsAsync<IOException>(() => hung)).Message);
        string process = "/proc/" + (await File.ReadAllTextAsync(folder["pid"])).Trim();
        await Soon.TrueAsync(() => !Directory.Exists(process), static () => "the command still runs");
        Assert.Equal("id", (await Task.Run(source.Fetch)).KeyId);
    }

    [LinuxTheory]
    [InlineData("hunter2")]
    [InlineData("[]")]
    [InlineData("""{"Version": 1, "SecretAccessKey": "hunter2"}""")]
    public async Task Invalid_output_is_explained_without_being_shown(string output)
    {
        var source = new ProcessCredentials("default", $"echo '{output}'");

        string error = (await Assert.ThrowsAsync<IOException>(() => Task.Run(source.Fetch))).ToString();

        Assert.Contains("must be JSON", error);
        Assert.DoesNotContain("hunter2", error);
    }
}
