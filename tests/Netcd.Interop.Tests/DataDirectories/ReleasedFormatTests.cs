using System.Text.Json;
using Netcd.Interop.Tests.Classic;
using Netcd.Interop.Tests.Support;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.DataDirectories;

/// <summary>
/// Data that released versions of netcd stored opens completely. <see cref="FixtureTests"/> and
/// <see cref="Cluster.FixtureClusterTests"/> cover the remaining directories of format 1.
/// </summary>
public sealed class ReleasedFormatTests
{
    [LinuxFact]
    public async Task Format_1_keeps_its_v2_keys()
    {
        using var folder = new TempFolder();
        var options = new EtcdOptions
        {
            DataDirectory = Fixtures.Unpack("n9f1ccd6-v2", folder),
            Arguments = ["--enable-v2=true"],
        };
        await using EtcdProcess server = await EtcdProcess.StartAsync(NetcdServer.Path, options);
        using var call = new V2Call();

        JsonElement expected = Fixtures.Facts("n9f1ccd6-v2").GetProperty("server_said").GetProperty("v2");
        JsonElement actual = JsonElement.Parse(await call.TreeAsync(server));

        Assert.NotEmpty(V2Keys(expected.GetProperty("node")));
        Assert.Equal(V2Keys(expected.GetProperty("node")), V2Keys(actual.GetProperty("node")));
    }

    [LinuxTheory]
    [InlineData("format2")]
    [InlineData("format3")]
    [InlineData("format4")]
    [InlineData("format5")]
    [InlineData("format6")]
    [InlineData("format7")]
    [InlineData("format8")]
    [InlineData("format9")]
    [InlineData("format10")]
    [InlineData("format11")]
    public async Task Directory_opens_with_its_saved_key_index(string format)
    {
        using var folder = new TempFolder();
        string directory = Fixtures.Unpack($"{format}/indexed", folder);
        Assert.True(File.Exists(Path.Join(directory, "member", "key-index")));

        await AssertContentAsync(directory, Expected(format, "indexed"));
    }

    [ExtendedTheory]
    [InlineData("format2", "backup-plain", false)]
    [InlineData("format2", "backup-encrypted", true)]
    [InlineData("format3", "backup-plain", false)]
    [InlineData("format3", "backup-encrypted", true)]
    [InlineData("format4", "backup-plain", false)]
    [InlineData("format4", "backup-encrypted", true)]
    [InlineData("format5", "backup-plain", false)]
    [InlineData("format5", "backup-encrypted", true)]
    [InlineData("format6", "backup-plain", false)]
    [InlineData("format6", "backup-encrypted", true)]
    [InlineData("format7", "backup-plain", false)]
    [InlineData("format7", "backup-encrypted", true)]
    [InlineData("format8", "backup-plain", false)]
    [InlineData("format8", "backup-encrypted", true)]
    [InlineData("format9", "backup-plain", false)]
    [InlineData("format9", "backup-encrypted", true)]
    [InlineData("format10", "backup-plain", false)]
    [InlineData("format10", "backup-encrypted", true)]
    [InlineData("format11", "backup-plain", false)]
    [InlineData("format11", "backup-encrypted", true)]
    public async Task Backups_restore_to_each_recorded_revision(string format, string name, bool isEncrypted)
    {
        using var folder = new TempFolder();
        string backup = Fixtures.Unpack($"{format}/{name}", folder);
        string[] key = isEncrypted ? ["--key-file", Sample(format, "backup.key")] : [];
        JsonElement[] states = [.. Expected(format, name).EnumerateArray()];
        Assert.Equal(4, states.Length);

        foreach (JsonElement state in states)
        {
            string revision = state.GetProperty("revision").ToString();
            CommandResult restored = OwnUtl.Run(
                ["restore", backup, "--revision", revision, "--bump-revision=0", "--data-dir", folder[revision],
                    .. key]);
            Assert.True(restored.ExitCode == 0, restored.StderrText);
            await AssertContentAsync(folder[revision], state);
        }
    }

    private static string Sample(string format, string file) =>
        Path.Join(RepositoryPaths.TestData, "datadir", format, file);

    private static JsonElement Expected(string format, string name) =>
        JsonElement.Parse(File.ReadAllText(Sample(format, "expected.json"))).GetProperty(name);

    private static async Task AssertContentAsync(string directory, JsonElement expected)
    {
        var options = new EtcdOptions { DataDirectory = directory, EmulatedVersion = "auto" };
        await using EtcdProcess server = await EtcdProcess.StartAsync(NetcdServer.Path, options);

        JsonElement keys = Ask("get", "", "--prefix", "--keys-only");
        Assert.Equal(expected.GetProperty("keys").GetInt32(), keys.GetProperty("kvs").GetArrayLength());

        // These come from the key index, which had no lease IDs in format 2.
        Assert.Equal(Items(Ask("get", "", "--prefix"), "kvs").Select(Metadata), Items(keys, "kvs").Select(Metadata));
        Assert.Equal(
            expected.GetProperty("revision").GetInt64(),
            keys.GetProperty("header").GetProperty("revision").GetInt64());
        Assert.Equal(
            expected.GetProperty("hashkv").GetUInt32(),
            Ask("endpoint", "hashkv")[0].GetProperty("HashKV").GetProperty("hash").GetUInt32());
        Assert.Equal(
            Items(expected, "leases").Select(static id => id.GetInt64()).Order(),
            Items(Ask("lease", "list"), "leases").Select(static lease => lease.GetProperty("id").GetInt64()).Order());
        Assert.Equal(
            Items(expected, "users").Select(static name => name.GetString()),
            Items(Ask("user", "list"), "users").Select(static name => name.GetString()));

        static string Metadata(JsonElement pair) =>
            string.Join(' ', pair.EnumerateObject().Where(static field => field.Name != "value"));

        JsonElement Ask(params string[] words)
        {
            CommandResult result = OwnCtl.RunHere([.. words, "-w", "json"], null, server.Endpoint, "3");
            Assert.True(result.ExitCode == 0, result.StderrText);
            return JsonElement.Parse(result.StdoutText);
        }
    }

    private static JsonElement[] Items(JsonElement parent, string name) =>
        parent.TryGetProperty(name, out JsonElement list) && list.ValueKind == JsonValueKind.Array
            ? [.. list.EnumerateArray()]
            : [];

    /// <summary>Lists keys with their values. Keys with a TTL are left out, because they may have expired.</summary>
    private static IEnumerable<string> V2Keys(JsonElement directory) => Items(directory, "nodes")
        .Where(static node => !node.TryGetProperty("expiration", out _))
        .SelectMany(static node => node.TryGetProperty("value", out JsonElement value)
            ? [$"{node.GetProperty("key")}={value} at {node.GetProperty("modifiedIndex")}"]
            : V2Keys(node))
        .Order(StringComparer.Ordinal);
}
