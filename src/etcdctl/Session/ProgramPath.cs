using Netcd.Primitives.GoText;

namespace Netcd.Etcdctl.Session;

/// <summary>
/// Finds a program as etcd's etcdctl does. .NET would prefer a file beside this program or in the working directory.
/// </summary>
internal static class ProgramPath
{
    private const UnixFileMode Executable =
        UnixFileMode.UserExecute | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute;

    /// <summary>Returns the absolute path of a program, or null and the problem in Go's words.</summary>
    public static string? Find(string name, out string problem)
    {
        problem = "";
        if (Path.GetFileName(name) != name)
        {
            return Path.Combine(Path.IsPathRooted(name) ? "" : Environment.CurrentDirectory, name);
        }

        string[] names = OperatingSystem.IsWindows() ? [name + ".exe", name + ".cmd", name + ".bat", name] : [name];
        string? found = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
            .SelectMany(directory => names.Select(file => Path.Join(directory, file)))
            .FirstOrDefault(IsExecutable);
        if (Path.IsPathRooted(found))
        {
            return found;
        }

        problem = $"exec: {GoQuote.Quote(name)}: " + (found is null
            ? "executable file not found in $PATH"
            : "cannot run executable found relative to current directory");
        return null;
    }

    private static bool IsExecutable(string path)
    {
        try
        {
            return File.Exists(path) && (OperatingSystem.IsWindows() || (File.GetUnixFileMode(path) & Executable) != 0);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // A broken symbolic link exists, but has no mode.
            return false;
        }
    }
}
