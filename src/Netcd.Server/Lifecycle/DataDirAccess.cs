using Netcd.Primitives.Native;
using Netcd.Server.Hosting;

namespace Netcd.Server.Lifecycle;

/// <summary>Names the remedy if the server cannot write the data directory, as is common in containers.</summary>
internal static class DataDirAccess
{
    /// <summary>Returns the message of a startup error, with a remedy if it is about access to the data.</summary>
    /// <param name="error">The message.</param>
    /// <param name="options">The settings that name the directories.</param>
    /// <param name="userId">The server's user, if it is not that of this process.</param>
    public static string WithRemedy(string error, EtcdOptions options, uint? userId = null)
    {
        string? directory = ((string[])[options.WalDir, options.DataDir])
            .FirstOrDefault(path => path.Length > 0 && error.Contains(Path.TrimEndingDirectorySeparator(path)));
        if (directory is null || OperatingSystem.IsWindows())
        {
            return error;
        }

        if (error.Contains("read-only file system", StringComparison.OrdinalIgnoreCase))
        {
            return $"{error}. Mount a writable volume at {directory}, list it in ReadWritePaths= of the systemd unit, "
                + "or choose another --data-dir";
        }

        uint user = userId ?? LibC.EffectiveUser();
        return !error.Contains("permission denied", StringComparison.OrdinalIgnoreCase) ? error
            : user == 0
                ? $"{error}. The server runs as root, so check whether {directory} is on a share that restricts root, "
                    + "has an SELinux label that denies access, or belongs to another user in a container without "
                    + "capabilities"
            : $"{error}. The server runs as user {user}, who must be able to write {directory}. Run `chown -R {user}` "
                + "on that directory or its volume, set fsGroup in a Kubernetes pod, or run the server as the "
                + "directory's owner (for root, use the image tag that ends in -root)";
    }
}
