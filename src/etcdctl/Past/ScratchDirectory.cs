using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Offline;

namespace Netcd.Etcdctl.Past;

/// <summary>A temporary directory for a decrypted backup, which only the user can enter.</summary>
internal sealed class ScratchDirectory : IDisposable
{
    private readonly DirectoryInfo _directory;
    private readonly HangupCleanup _cleanup;

    /// <exception cref="CommandException">The directory cannot be created.</exception>
    public ScratchDirectory()
    {
        try
        {
            _directory = Directory.CreateTempSubdirectory("etcdctl-");
            _cleanup = new HangupCleanup(_directory.FullName);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new CommandException(
                ExitCode.IO,
                $"cannot write to {Path.GetTempPath()}: set TMPDIR (TMP on Windows) to a directory with room for "
                + "twice the database");
        }
    }

    /// <summary>The path for a database in it.</summary>
    public string Database => Path.Join(_directory.FullName, "db");

    /// <inheritdoc/>
    public void Dispose()
    {
        using (_cleanup)
        {
            _directory.Delete(recursive: true);
        }
    }
}
