using System.Runtime.InteropServices;
using Netcd.Primitives.Native;

namespace Netcd.CommandLine.Commands;

/// <summary>Signals to this process.</summary>
internal sealed class ProcessInterrupts : IInterrupts
{
    /// <inheritdoc/>
    public IDisposable Catch(Action onInterrupt)
    {
        int calls = 0;
        void Handle(PosixSignalContext signal)
        {
            signal.Cancel = true;
            if (Interlocked.Exchange(ref calls, 1) == 0)
            {
                onInterrupt();
            }
        }

        // Shells let what they run in the background ignore SIGINT. Who wants to know of it gets it all the same, as in Go; the runtime looks at the first
        // registration.
        if (!OperatingSystem.IsWindows())
        {
            LibC.StopIgnoring(SignalNumbers.Interrupt);
        }

        return new Registrations(PosixSignalRegistration.Create(PosixSignal.SIGINT, Handle), PosixSignalRegistration.Create(PosixSignal.SIGTERM, Handle));
    }

    private sealed class Registrations(IDisposable interrupt, IDisposable terminate) : IDisposable
    {
        public void Dispose()
        {
            interrupt.Dispose();
            terminate.Dispose();
        }
    }
}
