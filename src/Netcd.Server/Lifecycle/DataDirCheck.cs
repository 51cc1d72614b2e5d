using Netcd.Primitives.GoText;
using Netcd.Server.Hosting;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Lifecycle;

/// <summary>Inspects the data directory before a member opens it.</summary>
internal static class DataDirCheck
{
    private const string MemberFolder = "member";
    private const string ProxyFolder = "proxy";
    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    /// <summary>
    /// Returns whether a WAL exists, in which case the member restarts and ignores the bootstrap settings.
    /// </summary>
    public static bool IsMemberInitialized(EtcdOptions options) =>
        Directory.Exists(options.EffectiveWalDir) && Directory.EnumerateFiles(options.EffectiveWalDir, "*.wal").Any();

    /// <summary>
    /// Returns whether the directory belongs to a v2 proxy. Such a directory always starts as a proxy, regardless of
    /// the flags, and a member's directory never does.
    /// </summary>
    public static bool IsOfProxy(EtcdOptions options) => Directory.Exists(Path.Join(options.DataDir, ProxyFolder));

    /// <summary>Returns whether the directory or the flags make the server a v2 proxy.</summary>
    internal static bool RunsAsProxy(EtcdOptions options) =>
        IsOfProxy(options) || (options.V2.ProxyMode != "off" && !Directory.Exists(options.MemberDir));

    /// <summary>Checks the contents of the data directory, if it exists.</summary>
    /// <param name="options">The settings that name the directory.</param>
    /// <param name="isInitialized">As <see cref="IsMemberInitialized"/>.</param>
    /// <param name="log">Receives warnings and fatal errors.</param>
    /// <returns>False if the directory cannot be used. The reason has then been logged.</returns>
    public static bool Inspect(EtcdOptions options, out bool isInitialized, ILog log)
    {
        isInitialized = false;
        try
        {
            isInitialized = IsMemberInitialized(options);
            if (File.Exists(options.DataDir))
            {
                throw new IOException("not a directory");
            }

            return !Directory.Exists(options.DataDir) || Inspect(options.DataDir, log);
        }
        catch (UnauthorizedAccessException)
        {
            string error = DataDirAccess.WithRemedy($"open {options.DataDir}: permission denied", options);
            log.Fatal("failed to list data directory", [("dir", options.DataDir), ("error", error)]);
            return false;
        }
        catch (IOException e)
        {
            log.Fatal("failed to list data directory", [("dir", options.DataDir), ("error", e.Message)]);
            return false;
        }
    }

    /// <summary>Creates the data directory if it is missing, accessible only to its owner.</summary>
    /// <exception cref="IOException">It cannot be created.</exception>
    public static void Create(string path)
    {
        try
        {
            if (OperatingSystem.IsWindows())
            {
                Directory.CreateDirectory(path);
            }
            else
            {
                Directory.CreateDirectory(path, Private);
            }
        }
        catch (UnauthorizedAccessException e)
        {
            throw new IOException($"mkdir {path}: permission denied", e);
        }
        catch (IOException e) when (e is DirectoryNotFoundException || File.Exists(path))
        {
            throw new IOException($"mkdir {path}: not a directory", e);
        }
    }

    private static bool Inspect(string path, ILog log)
    {
        bool hasMember = false;
        bool hasProxy = false;
        foreach (string entry in Directory.EnumerateFileSystemEntries(path).Order(StringComparer.Ordinal))
        {
            string name = Path.GetFileName(entry);
            hasMember |= name == MemberFolder;
            hasProxy |= name == ProxyFolder;

            // Data that was moved aside has a name such as removed, removed.1 or wal.removed.1.
            if (name is not (MemberFolder or ProxyFolder or "damaged" or "divergent" or "fixtures")
                && !name.Split('.').Contains("removed"))
            {
                log.Warn("found invalid file under data directory", [("filename", name), ("data-dir", path)]);
            }
        }

        if (hasProxy && hasMember)
        {
            log.Fatal("invalid datadir; both member and proxy directories exist", [("data-dir", path)]);
            return false;
        }

        if (hasMember || hasProxy)
        {
            log.Info("server has been already initialized", [("data-dir", path), ("dir-type", hasMember ? "member" : "proxy")]);
        }

        WarnOfOpenMode(path, log);
        return true;
    }

    private static void WarnOfOpenMode(string path, ILog log)
    {
        if (OperatingSystem.IsWindows())
        {
            return;
        }

        UnixFileMode mode = File.GetUnixFileMode(path);
        if (mode != Private)
        {
            log.Warn("check file permission", [("error", $"directory {GoQuote.Quote(path)} exist, but the permission is {GoQuote.Quote(ModeText(mode))}. The recommended permission is \"-rwx------\" to prevent possible unprivileged access to the data")]);
        }
    }

    private static string ModeText(UnixFileMode mode)
    {
        const string Letters = "rwxrwxrwx";
        return "d" + string.Create(Letters.Length, (int)mode, static (text, bits) =>
        {
            for (int i = 0; i < text.Length; i++)
            {
                text[i] = (bits & (1 << (Letters.Length - 1 - i))) != 0 ? Letters[i] : '-';
            }
        });
    }
}
