using System.Runtime.InteropServices;

namespace Netcd.CommandLine.Offline;

/// <summary>
/// Deletes a temporary directory if SIGHUP or SIGQUIT ends the process, which runs no finally block. The signal keeps
/// its effect, so this also works while the command is blocked on a pipe.
/// </summary>
internal sealed class HangupCleanup(string directory) : IDisposable
{
    private readonly PosixSignalRegistration[] _signals = Array.ConvertAll(
        [PosixSignal.SIGHUP, PosixSignal.SIGQUIT],
        signal => PosixSignalRegistration.Create(signal, _ => Delete(directory)));

    /// <inheritdoc/>
    public void Dispose() => Array.ForEach(_signals, static signal => signal.Dispose());

    private static void Delete(string directory)
    {
        const int MaxAttempts = 5;
        for (int i = 0; i < MaxAttempts && Directory.Exists(directory); i++)
        {
            try
            {
                Directory.Delete(directory, recursive: true);
            }
            catch (IOException)
            {
                // The command is still running, and may just have created another file.
            }
        }
    }
}
