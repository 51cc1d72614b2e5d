using Netcd.Client;
using Netcd.CommandLine.Commands;
using Netcd.Etcdctl.Session;

namespace Netcd.Etcdctl.Transfer;

/// <summary>Connects the client of an export or import.</summary>
internal static class BulkClient
{
    /// <summary>A read cannot limit its size in bytes. A larger response is refused, and asked for in parts.</summary>
    private const int MaxResponseBytes = 32 << 20;

    /// <summary>Reads the global flags, and keeps the password prompt out of the streams that carry keys.</summary>
    /// <exception cref="CommandException">The flags are invalid, or the password cannot be asked for.</exception>
    public static CtlSession Prepare(CtlContext context, Invocation invocation, bool readsInput)
    {
        var prompting = new CtlContext
        {
            In = readsInput ? Stream.Null : context.In,
            InIsTerminal = context.InIsTerminal,
            Out = context.Error,
            Error = context.Error,
            IsWatched = context.IsWatched,
            Environment = context.Environment,
            Interrupts = context.Interrupts,
            Clock = context.Clock,
        };
        CtlSession session = CtlSession.Prepare(prompting, invocation);
        string user = session.Flags.Text(GlobalFlags.User);
        bool hasAsked = user.Length > 0 && !user.Contains(':') && session.Flags.Text(GlobalFlags.Password).Length == 0;
        return hasAsked && readsInput && !context.InIsTerminal
            ? throw CommandException.BadArguments(
                "standard input has the keys, so it cannot supply the password: set ETCDCTL_PASSWORD, or import a file")
            : session;
    }

    public static Task<EtcdClient> ConnectAsync(CtlSession session) => session.ConnectAsync(session.Options with
    {
        MaxReceiveBytes =
            session.Flags.IsSet(GlobalFlags.MaxReceiveBytes) ? session.Options.MaxReceiveBytes : MaxResponseBytes,

        // Refused calls are how the commands find the server's limits, so they are not worth a log line.
        OnFailure = null,
    });
}
