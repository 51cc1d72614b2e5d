using Netcd.Server.Http;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Startup.Process;

/// <summary>
/// Implements <c>-cpuprofile</c> of etcd 0.x: at exit, writes how much CPU time each thread has used.
/// </summary>
internal sealed class CpuProfile
{
    private readonly string _path;
    private readonly ILog _log;
    private readonly ProfileWindow _window = new(TimeProvider.System);

    private CpuProfile(string path, ILog log)
    {
        _path = path;
        _log = log;
    }

    /// <summary>Creates the file now, so that a bad path is reported at startup instead of at exit.</summary>
    /// <param name="path">The file; empty for none.</param>
    /// <param name="log">Receives errors.</param>
    /// <param name="profile">The profile, or null if the path is empty.</param>
    /// <returns>False when the file cannot be written.</returns>
    public static bool TryBegin(string path, ILog log, out CpuProfile? profile)
    {
        profile = null;
        if (path.Length == 0)
        {
            return true;
        }

        profile = new CpuProfile(path, log);
        return profile.TryWrite("");
    }

    /// <summary>Writes the profile.</summary>
    public void Write() => TryWrite(_window.Text());

    private bool TryWrite(string text)
    {
        try
        {
            File.WriteAllText(_path, text);
            return true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _log.Error("cannot write the -cpuprofile file", [("path", _path), ("error", e.Message)]);
            return false;
        }
    }
}
