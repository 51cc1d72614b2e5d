using System.Net;
using Netcd.Client;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.Etcdctl.Session;
using Netcd.Rpc;
using Netcd.WebConsole;
using Netcd.WebConsole.Local;
using Netcd.WebConsole.Sessions;

namespace Netcd.Etcdctl.Commands;

/// <summary>console: a page about any cluster of etcd, served to this machine's browser.</summary>
internal static class ConsoleCommand
{
    /// <summary>console.</summary>
    public static Command<CtlContext> Console { get; } = new()
    {
        Usage = "console [options]",
        UsedArguments = 0,
        NeedsFullName = true,
        Summary = "Serves the web console for any etcd cluster on a local port",
        Description =
            "Works with etcd 3.4 to 3.7 and needs no changes on the servers. The console has the permissions of "
            + "--user, or asks you to sign in. Press Ctrl-C to stop it.",
        Flags =
        [
            Flag.Text("listen", "loopback address and port to serve on (port 0 picks a free one)", "127.0.0.1:0"),
            Flag.Switch("read-write", "allow changing keys in the console"),
        ],
        Run = RunAsync,
    };

    private static async Task<int> RunAsync(CtlContext context, Invocation invocation)
    {
        string listen = invocation.Flags.Text("listen");
        if (!IPEndPoint.TryParse(listen.Replace("localhost", "127.0.0.1", StringComparison.Ordinal), out IPEndPoint? endPoint))
        {
            throw CommandException.BadArguments($"--listen {listen} is not an address with a port, such as 127.0.0.1:8080");
        }

        if (!IPAddress.IsLoopback(endPoint.Address))
        {
            throw CommandException.BadArguments(
                $"--listen {listen} would give other machines your permissions. Use 127.0.0.1:{endPoint.Port}, and "
                + "'ssh -L' for remote access");
        }

        await using CtlSession session = CtlSession.Prepare(context, invocation);
        EtcdClientOptions options = session.Options with { OnRetry = null, OnFailure = null };
        await CheckUserAsync(options);
        await using var site = new ConsoleSite(new ConsoleSettings(options)
        {
            IsReadOnly = !invocation.Flags.Bool("read-write"),
            RemedyOfReadOnly = "Start it as 'etcdctl console --read-write' to change keys.",
        });
        await using LocalServer server = LocalServer.Start(site, endPoint);
        var interrupted = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using IDisposable signals = context.Interrupts.Catch(interrupted.SetResult);
        context.Out.Line(server.Url);
        context.Out.Flush();
        context.Warn("Open this address in a browser on this machine. Press Ctrl-C to stop the console.");
        await interrupted.Task;
        return ExitCode.Success;
    }

    /// <summary>A wrong password is better told here than in the page; a cluster that is down is what the page is for.</summary>
    private static async Task CheckUserAsync(EtcdClientOptions options)
    {
        try
        {
            await using var client = new EtcdClient(options);
            await client.LogInAsync();
        }
        catch (ArgumentException e)
        {
            throw new CommandException(ExitCode.BadConnection, e.Message);
        }
        catch (RpcException e) when (e.Code is RpcStatusCode.InvalidArgument or RpcStatusCode.Unauthenticated)
        {
            throw new CommandException(ExitCode.BadConnection, ErrorText.Of(e));
        }
        catch (RpcException)
        {
            return;
        }
    }
}
