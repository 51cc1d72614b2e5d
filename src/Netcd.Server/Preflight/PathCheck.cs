using Netcd.Primitives.Native;
using Netcd.Server.Hosting;

namespace Netcd.Server.Preflight;

/// <summary>Asks the system whether the current user may write the server's paths, without writing them.</summary>
internal sealed class PathCheck(EtcdOptions options, CheckReport report)
{
    private const UnixFileMode Write = UnixFileMode.OtherWrite;
    private const UnixFileMode Change = UnixFileMode.OtherRead | Write;
    private const UnixFileMode Enter = UnixFileMode.OtherExecute;

    public void Run()
    {
        if (OperatingSystem.IsWindows())
        {
            report.Add(FindingKind.Unchecked, "whether this user may write the server's paths");
            return;
        }

        string snapshots = Path.Join(options.MemberDir, "snap");
        _ = CheckDirectory("--data-dir", options.DataDir) && CheckWithFiles("--data-dir", options.MemberDir)
            && CheckWithFiles("--data-dir", snapshots)
            && CheckWithFiles(options.WalDir.Length > 0 ? "--wal-dir" : "--data-dir", options.EffectiveWalDir);
        if (options.Backup.Location is { Length: > 0 } backups && !backups.Contains("://", StringComparison.Ordinal))
        {
            CheckDirectory("--backup-to", backups);
        }

        if (options.Audit.Path.Length > 0)
        {
            CheckFile("--audit-log-path", options.Audit.Path, createsDirectory: true);
        }

        foreach (string output in options.Log.Outputs.Except(["default", "stderr", "stdout"]))
        {
            _ = output == "systemd/journal"
                ? Check("--log-outputs", Logging.JournalSink.DefaultSocket, Write)
                : CheckFile("--log-outputs", output, createsDirectory: options.Log.Rotation is not null);
        }

        UrlOptions urls = options.Urls;
        EtcdUrl[] listened =
            [.. urls.ListenPeer, .. urls.ListenClient, .. urls.ListenClientHttp, .. urls.ListenMetrics];
        foreach (EtcdUrl url in listened.Concat(urls.ListenConsole).Where(static url => url.IsUnixSocket))
        {
            Check(url.Text, ParentOf(url.SocketPath), Write | Enter);
        }
    }

    private static string ParentOf(string path) => Path.GetDirectoryName(Path.GetFullPath(path)) ?? path;

    /// <summary>The member replaces most of its files, and writes only its database and its WAL in place.</summary>
    private bool CheckWithFiles(string flag, string directory) => CheckDirectory(flag, directory)
        && (!Directory.Exists(directory) || Directory.EnumerateFiles(directory).All(file => Check(
            flag, file,
            Path.GetFileName(file) == "db" || Path.GetExtension(file) == ".wal" ? Change : UnixFileMode.OtherRead)));

    /// <summary>A missing directory is created in its nearest ancestor.</summary>
    private bool CheckDirectory(string flag, string path) =>
        Directory.Exists(path) ? Check(flag, path, Change | Enter)
        : Path.Exists(path) ? Fail($"{flag}: {path} is not a directory")
        : CheckDirectory(flag, ParentOf(path));

    private bool CheckFile(string flag, string path, bool createsDirectory) =>
        Directory.Exists(path) ? Fail($"{flag}: {path} is a directory; name a file in it")
        : Path.Exists(path) ? Check(flag, path, Write)
        : createsDirectory ? CheckDirectory(flag, ParentOf(path))
        : Check(flag, ParentOf(path), Write | Enter);

    private bool Check(string flag, string path, UnixFileMode access) =>
        LibC.FindAccessError(path, access) is not { } error || Fail(
            $"{flag}: user {LibC.EffectiveUser()} cannot {(access.HasFlag(Write) ? "write" : "read")} {path}: {error}. "
            + "Correct the path or its owner, or run the check as the service's user");

    private bool Fail(string text)
    {
        report.Add(FindingKind.Error, text);
        return false;
    }
}
