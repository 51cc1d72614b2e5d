using System.Runtime.InteropServices;
using System.Text;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Output;
using Netcd.Etcd;
using Netcd.Etcdctl;
using Netcd.Etcdctl.Session;
using Netcd.Etcdutl;
using Netcd.Server.Logging;
using Netcd.Server.Startup.Process;
using Netcd.TestSupport;

namespace Netcd.CommandLine.Tests.Scripting;

/// <summary>Runs a command line of one of the three programs inside the test process.</summary>
internal sealed class ToolRun : IInterrupts, ISignalSource
{
    private readonly Recorder _output = new();
    private readonly Recorder _error = new();
    private Action? _interrupt;

    public Dictionary<string, string> Environment { get; init; } = [];

    public byte[] Input { get; init; } = [];

    /// <summary>Whether every write to standard output fails, as on a full disk.</summary>
    public bool IsOutputFull { get; init; }

    /// <summary>Whether the command gets SIGTERM as soon as it listens for it.</summary>
    public bool IsInterrupted { get; init; }

    /// <summary>Sends SIGTERM when the command has written this text to either stream.</summary>
    public string? InterruptAt { get; init; }

    /// <summary>Runs when the command starts to listen for signals.</summary>
    public Action? OnListening { get; init; }

    /// <summary>Whether standard error counts as a terminal.</summary>
    public bool ShowsProgress { get; init; }

    /// <summary>Aborts a command that would run forever, as soon as it writes this text to standard error.</summary>
    public string? StopAt { get; init; }

    /// <summary>The exit status, or null if the command was aborted.</summary>
    public int? ExitCode { get; private set; }

    /// <summary>What the command wrote or tried to write to standard output.</summary>
    public byte[] Bytes => _output.Content;

    public string Output => Encoding.UTF8.GetString(Bytes);

    public string Error => Encoding.UTF8.GetString(_error.Content);

    /// <summary>Runs a command line whose first word is etcd, etcdctl or etcdutl.</summary>
    public async Task<ToolRun> RunAsync(params string[] words)
    {
        _output.OnWrite = () => IsOutputFull ? new IOException("no space left on device") : null;
        _error.OnWrite = () => StopAt is not null && Error.Contains(StopAt) ? new AbortException() : null;
        if (InterruptAt is not null)
        {
            _output.OnWrite = _error.OnWrite = () =>
            {
                ((Output + Error).Contains(InterruptAt) ? Interlocked.Exchange(ref _interrupt, null) : null)?.Invoke();
                return null;
            };
        }

        var context = new CtlContext
        {
            In = new MemoryStream(Input),
            Out = new TextOutput(_output, isTerminal: false),
            Error = new TextOutput(_error, ShowsProgress),
            Environment = Environment,
            Interrupts = this,
        };
        var streams = new StandardStreams(_output, _error);
        try
        {
            ExitCode = await Soon.Async(Task.Run(() => words[0] switch
            {
                "etcdctl" => CtlMain.RunAsync(context, words[1..]),
                "etcdutl" => UtlMain.RunAsync(context, words[1..]),
                _ => new EtcdCommand(streams, Environment, TimeProvider.System, new MemberFactory(), this)
                    .RunAsync("etcd", words[1..]),
            }));
        }
        catch (AbortException)
        {
            ExitCode = null;
        }
        catch (TimeoutException)
        {
            Assert.Fail($"`{string.Join(' ', words)}` hangs. {this}");
        }

        return this;
    }

    public IDisposable Catch(Action onInterrupt)
    {
        _interrupt = onInterrupt;
        OnListening?.Invoke();
        if (IsInterrupted)
        {
            onInterrupt();
        }

        return Stream.Null;
    }

    public IDisposable Listen(Action<PosixSignal> onSignal) => Catch(() => onSignal(PosixSignal.SIGTERM));

    public void Die(PosixSignal signal) => throw new AbortException();

    public override string ToString() => $"Exit status {ExitCode}, standard error: {Error}";

    private sealed class AbortException : Exception;

    private sealed class Recorder : MemoryStream
    {
        private readonly Lock _gate = new();

        public Func<Exception?> OnWrite { get; set; } = static () => null;

        public byte[] Content
        {
            get
            {
                lock (_gate)
                {
                    return ToArray();
                }
            }
        }

        public override void Write(byte[] buffer, int offset, int count)
        {
            lock (_gate)
            {
                base.Write(buffer, offset, count);
            }

            if (OnWrite() is { } failure)
            {
                throw failure;
            }
        }
    }
}
