using System.Text.Json;
using Netcd.Interop.Tests.Support;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.DataDirectories;

/// <summary>Directories of a newer release than netcd was told to stand for: refused as they are, with the way out; what was restored from their snapshots opens.</summary>
public sealed class NewerDirectoryTests
{
    private static readonly string[] Of37 = ["s37-single", "s37-auth", "s37-alarm", "s37-crash", "s37-three"];

    public static IEnumerable<object[]> Refused =>
    [
        .. ((string[])["s36-single", "s36-auth", "s36-alarm", "s36-crash", "s36-three", "s37-downgrade", .. Of37]).Select(static name => (object[])[name, "3.5"]),
        .. Of37.Select(static name => (object[])[name, "3.6"]),
    ];

    [ExtendedTheory]
    [MemberData(nameof(Refused))]
    public async Task A_directory_of_a_newer_release_is_refused_with_every_byte_unchanged(string name, string release)
    {
        using var folder = new TempFolder();
        string directory = Fixtures.Unpack(name, folder);
        string member = Fixtures.Facts(name).GetProperty("members").EnumerateObject().First().Name;
        directory = Directory.Exists(Path.Combine(directory, "member")) ? directory : Path.Combine(directory, member);
        string[] before = DirectoryDigest.Of(directory);
        IOException refused = await Assert.ThrowsAsync<IOException>(() => EtcdProcess.StartAsync(NetcdServer.Path, new EtcdOptions { Name = member, DataDirectory = directory, EmulatedVersion = release }));
        Assert.Contains("invalid downgrade", refused.Message, StringComparison.Ordinal);
        Assert.Equal(before, DirectoryDigest.Of(directory));
    }

    [ExtendedTheory]
    [InlineData("s36-single", "3.5", "3.5.0")]
    [InlineData("s37-single", "3.5", "3.5.0")]
    [InlineData("s36-single", "auto", "3.6.0")]
    [InlineData("s37-single", "auto", "3.7.0")]
    public async Task What_was_restored_from_a_snapshot_of_a_newer_release_opens(string name, string release, string clusterVersion)
    {
        using var folder = new TempFolder();
        string directory = folder["restored"];
        CommandResult restored = OwnUtl.Run(
            "snapshot", "restore", Fixtures.UnpackSnapshot(name, folder), "--bump-revision=0",
            "--name", "n0", "--data-dir", directory, "--initial-cluster", "n0=http://127.0.0.1:2380",
            "--initial-advertise-peer-urls", "http://127.0.0.1:2380");
        Assert.True(restored.ExitCode == 0, restored.StderrText);
        await using EtcdProcess server = await EtcdProcess.StartAsync(NetcdServer.Path, new EtcdOptions { DataDirectory = directory, EmulatedVersion = release });
        Check(server);
        await ClusterVersion.BecomesAsync(server, clusterVersion);
        await server.TerminateAsync();
        await server.RestartAsync();
        Check(server);
    }

    private static void Check(EtcdProcess server)
    {
        JsonElement hash = JsonDocument.Parse(server.Ctl(NetcdServer.Tools, "endpoint", "hashkv", "-w", "json").StdoutText).RootElement[0].GetProperty("HashKV");
        Assert.Equal(1351291079u, hash.GetProperty("hash").GetUInt32());
    }
}
