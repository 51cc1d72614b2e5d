using System.Runtime.InteropServices;
using Netcd.Primitives.Native;

namespace Netcd.Server.Startup.Process;

/// <summary>The signals of this process.</summary>
internal sealed class ProcessSignals : ISignalSource
{
    /// <summary>
    /// Restores the default handling of SIGINT. Shells make background jobs ignore it, but etcd still stops on it. Call
    /// this first, because the runtime reads the signal disposition only once.
    /// </summary>
    public static void StopIgnoringInterrupts()
    {
        if (!OperatingSystem.IsWindows())
        {
            LibC.StopIgnoring(SignalNumbers.Interrupt);
        }
    }

    /// <inheritdoc/>
    public IDisposable Listen(Action<PosixSignal> onSignal)
    {
        void Handle(PosixSignalContext context)
        {
            context.Cancel = true;
            onSignal(context.Signal);
        }

        return new Registrations(
            PosixSignalRegistration.Create(PosixSignal.SIGINT, Handle),
            PosixSignalRegistration.Create(PosixSignal.SIGTERM, Handle));
    }

    /// <inheritdoc/>
    public void Die(PosixSignal signal)
    {
        // The kernel does not kill the first process of a container by a signal it sends to itself.
        if (Environment.ProcessId == 1)
        {
            Environment.Exit(0);
        }

        int number = signal == PosixSignal.SIGINT ? SignalNumbers.Interrupt : SignalNumbers.Terminate;
        if (!OperatingSystem.IsWindows())
        {
            LibC.DieBySignal(number);
        }

        Environment.Exit(128 + number);
    }

    private sealed class Registrations(params PosixSignalRegistration[] registrations) : IDisposable
    {
        public void Dispose()
        {
            foreach (PosixSignalRegistration registration in registrations)
            {
                registration.Dispose();
            }
        }
    }
}
