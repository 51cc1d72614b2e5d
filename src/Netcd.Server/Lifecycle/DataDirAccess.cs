using Netcd.Server.Hosting;
using Netcd.Server.Native;

namespace Netcd.Network.Startup;

/// <summary>Names the remedy if the server cannot write the data directory, as is common in containers.</summary>
internal static class DataDirAccess
{
    /// <summary>Returns the message of a startup error, with a remedy if it is about access to the data.</summary>
    public static string WithRemedy(string error, EtcdOptions options)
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

        uint user = LibC.EffectiveUser();
        return error.Contains("permission denied", StringComparison.OrdinalIgnoreCase)
            ? $"{error}. The server runs as user {user}, who must be able to write {directory}. Run `chown -R {user}` "
                + "on that directory or its volume, set fsGroup in a Kubernetes pod, or run the server as the "
                + "directory's owner (for root, use the image tag that ends in -root)"
            : error;
    }
}
