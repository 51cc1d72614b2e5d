using System.Diagnostics;
using System.Text;
using System.Text.RegularExpressions;
using Netcd.Processes;
using Netcd.TestSupport;

namespace Netcd.Backup.Tests;

/// <summary>
/// MinIO with one bucket named <c>bucket</c> that has versioning and Object Lock. Its user's permissions and its
/// lifecycle rule are those of the manual, for the prefix <c>etcd</c>.
/// </summary>
internal sealed class Minio(TempFolder folder, string address)
{
    private const string Admin = "administrator";

    private static string Server => Environment.GetEnvironmentVariable("NETCD_MINIO") ?? "minio";

    private static string Client => Environment.GetEnvironmentVariable("NETCD_MINIO_CLIENT") ?? "mc";

    /// <summary>Starts the server, which the caller must end.</summary>
    public Process Start() => Process.Start(new ProcessStartInfo(
        Server, ["server", folder["minio"], "--address", address, "--certs-dir", folder["certs"], "--quiet"])
    {
        Environment =
        {
            ["MINIO_ROOT_USER"] = Admin, ["MINIO_ROOT_PASSWORD"] = Admin, ["MINIO_BROWSER"] = "off",
            ["MINIO_UPDATE"] = "off", ["HOME"] = folder.Path,
        },
    })!;

    /// <summary>Creates the bucket and its user.</summary>
    public async Task PrepareAsync(string user, string secret)
    {
        CommandResult? created = null;
        await Soon.TrueAsync(
            () => (created = Run("mb", "--with-lock", "local/bucket")).ExitCode == 0, () => created!.StderrText);
        Require("retention", "set", "--default", "compliance", "1d", "local/bucket");
        File.WriteAllText(folder["policy"], FromManual("Statement"));
        Require("admin", "policy", "create", "local", "backup", folder["policy"]);
        SetSecret(user, secret);
        Require("admin", "policy", "attach", "local", "backup", "--user", user);
        CommandResult imported = ProcessRunner.Run(
            Client, ["ilm", "import", "local/bucket"], Ctl.Timeout, Encoding.UTF8.GetBytes(FromManual("Rules")),
            environment: Variables);
        Assert.True(imported.ExitCode == 0, imported.StderrText);
    }

    public void SetSecret(string user, string secret) => Require("admin", "user", "add", "local", user, secret);

    private Dictionary<string, string> Variables => new()
    {
        ["MC_HOST_local"] = $"http://{Admin}:{Admin}@{address}",
        ["MC_CONFIG_DIR"] = folder["mc"],
    };

    private static string FromManual(string field) =>
        Regex.Matches(File.ReadAllText(Path.Join(RepositoryPaths.Root, "docs/reference/s3.md")), "(?s)```json(.*?)```")
            .Select(static block => block.Groups[1].Value).Single(json => json.Contains($"\"{field}\""))
            .Replace("BUCKET", "bucket").Replace("PREFIX", "etcd");

    private CommandResult Run(params string[] arguments) =>
        ProcessRunner.Run(Client, arguments, Ctl.Timeout, environment: Variables);

    private void Require(params string[] arguments)
    {
        CommandResult result = Run(arguments);
        Assert.True(result.ExitCode == 0, result.StderrText);
    }
}
