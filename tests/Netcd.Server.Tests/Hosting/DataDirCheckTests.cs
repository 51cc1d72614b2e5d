using System.Runtime.Versioning;
using Netcd.Server.Hosting;
using Netcd.Server.Lifecycle;
using Netcd.Telemetry.Logging;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Hosting;

public sealed class DataDirCheckTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly RecordingLog _log = new();

    [UnixFact]
    [UnsupportedOSPlatform("windows")]
    public void A_missing_directory_is_made_for_its_owner_only()
    {
        EtcdOptions options = At("new");

        Assert.True(DataDirCheck.Inspect(options, out _, _log));
        Assert.False(Directory.Exists(options.DataDir));

        DataDirCheck.Create(options.DataDir);
        Assert.False(DataDirCheck.IsMemberInitialized(options));
        Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute, File.GetUnixFileMode(options.DataDir));
        Assert.Empty(_log.Lines);
    }

    [LinuxTheory]
    [InlineData("mkdir DIR/member: permission denied", "chown -R")]
    [InlineData("Read-only file system : 'DIR'", "Mount a writable volume")]
    [InlineData("Read-only file system : 'DIR'", "ReadWritePaths=")]
    [InlineData("listen tcp 127.0.0.1:80: bind: permission denied", null)]
    [InlineData("mkdir DIR/member: permission denied", "a share that restricts root", 0u)]
    public void An_error_about_access_to_the_data_names_the_remedy(string error, string? remedy, uint user = 1000)
    {
        EtcdOptions options = At("data");
        error = error.Replace("DIR", options.DataDir);

        string added = DataDirAccess.WithRemedy(error, options, user)[error.Length..];

        Assert.Equal(remedy is null, added.Length == 0);
        Assert.Contains(remedy ?? "", added);
    }

    [Fact]
    public void A_directory_with_a_log_is_a_member()
    {
        EtcdOptions options = At("member-here");
        Directory.CreateDirectory(options.EffectiveWalDir);
        File.WriteAllText(Path.Join(options.EffectiveWalDir, "0000000000000000-0000000000000000.wal"), "");

        Assert.True(DataDirCheck.IsMemberInitialized(options));
        Assert.True(DataDirCheck.Inspect(options, out _, _log));
        Assert.Contains(_log.Lines, l => l is { Level: LogLevel.Info, Message: "server has been already initialized" });
    }

    [UnixFact]
    [UnsupportedOSPlatform("windows")]
    public void Strange_files_and_open_modes_are_warned_of()
    {
        EtcdOptions options = At("strange");
        Directory.CreateDirectory(options.DataDir, (UnixFileMode)0b111_101_101);
        File.WriteAllText(Path.Join(options.DataDir, "x"), "");

        Assert.True(DataDirCheck.Inspect(options, out _, _log));
        Assert.Contains(_log.Lines, l => l.Message == "found invalid file under data directory" && l.Fields.StartsWith("filename=x", StringComparison.Ordinal));
        Assert.Contains(_log.Lines, l => l.Message == "check file permission" && l.Fields.Contains("\"drwxr-xr-x\"", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("removed.1")]
    [InlineData("wal.removed.2")]
    [InlineData("damaged")]
    [InlineData("fixtures")]
    public void The_directories_that_a_member_has_created_are_not_called_invalid(string name)
    {
        EtcdOptions options = At("own");
        Directory.CreateDirectory(Path.Join(options.DataDir, name));

        Assert.True(DataDirCheck.Inspect(options, out _, _log));
        Assert.False(_log.Has("invalid file"));
    }

    [Fact]
    public void Both_a_member_and_a_proxy_in_one_directory_are_fatal()
    {
        EtcdOptions options = At("both");
        Directory.CreateDirectory(Path.Join(options.DataDir, "member"));
        Directory.CreateDirectory(Path.Join(options.DataDir, "proxy"));

        Assert.False(DataDirCheck.Inspect(options, out _, _log));
        Assert.Contains(_log.Lines, l => l is { Level: LogLevel.Fatal, Message: "invalid datadir; both member and proxy directories exist" });
    }

    [Fact]
    public void A_file_in_place_of_the_directory_is_fatal()
    {
        EtcdOptions options = At("file");
        File.WriteAllText(options.DataDir, "");

        Assert.False(DataDirCheck.Inspect(options, out _, _log));
        Assert.Equal(LogLevel.Fatal, Assert.Single(_log.Lines).Level);
    }

    public void Dispose() => _folder.Dispose();

    private EtcdOptions At(string name) => new() { DataDir = _folder[name] };
}
