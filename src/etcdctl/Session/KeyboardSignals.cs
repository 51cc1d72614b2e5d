using System.Diagnostics;

namespace Netcd.Etcdctl.Session;

/// <summary>
/// Tells Ctrl-C, which the terminal sends to the whole process group, from a <c>kill</c> of this process alone. .NET
/// does not reveal the sender of a signal, so an idle shell in the same group shows whether the group has received it.
/// </summary>
internal sealed class KeyboardSignals : IDisposable
{
    private const string Shell = "/bin/sh";

    private static readonly TimeSpan DeliveryTime = TimeSpan.FromMilliseconds(500);

    private Process? _witness = StartWitness();

    /// <summary>Returns whether the SIGINT or SIGQUIT that has just arrived has reached the children too.</summary>
    public bool HasReachedChildren()
    {
        if (_witness is null)
        {
            return ProcessTree.IsInForeground;
        }

        if (!_witness.WaitForExit(DeliveryTime))
        {
            return false;
        }

        Dispose();
        _witness = StartWitness();
        return true;
    }

    /// <summary>Ends the shell by closing its input.</summary>
    public void Dispose()
    {
        _witness?.StandardInput.Close();
        _witness?.Dispose();
    }

    private static Process? StartWitness() => ProcessTree.IsInForeground && File.Exists(Shell)
        ? Process.Start(new ProcessStartInfo(Shell, ["-c", "trap exit INT QUIT; read line"])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })
        : null;
}
