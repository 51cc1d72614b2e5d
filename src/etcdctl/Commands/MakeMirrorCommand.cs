using Netcd.Client;
using Netcd.Client.Watch;
using Netcd.CommandLine.Answers;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.Etcdctl.Session;
using Netcd.Rpc;

namespace Netcd.Etcdctl.Commands;

/// <summary>make-mirror: copies keys to another cluster and then follows their changes.</summary>
internal static class MakeMirrorCommand
{
    /// <summary>make-mirror.</summary>
    public static Command<CtlContext> MakeMirror { get; } = new()
    {
        Usage = "make-mirror [options] <destination>",
        Summary = "Copies keys to another cluster and keeps the copy up to date",
        Description =
            """
            Without --rev, it first copies all keys, and deletes its earlier copies of keys that the source's history
            shows as deleted. It names the other keys that only the destination has, and keeps them.
            """,
        Flags =
        [
            Flag.Text("prefix", "mirror only the keys that have this prefix"),
            Flag.Number("rev", "revision to start from (0 copies all existing keys first)"),
            Flag.Number("max-txn-ops",
                "maximum number of operations in each transaction at the destination", Mirror.MostOperations),
            Flag.Text("dest-prefix", "prefix that replaces --prefix at the destination"),
            Flag.Switch("no-dest-prefix", "remove --prefix from the keys at the destination"),
            Flag.Text("dest-cert", "client certificate file for the destination"),
            Flag.Text("dest-key", "key file for --dest-cert"),
            Flag.Text("dest-cacert", "CA file for verifying the destination's certificates"),
            new("dest-insecure-transport", FlagKind.Bool, "true",
                "connect to the destination without TLS unless its URL or a TLS flag requires it"),
            Flag.Text("dest-user",
                "user at the destination as name[:password]; prompts for the password if it is omitted"),
            Flag.Text("dest-password", "password for --dest-user (if set, --dest-user must not include a password)"),
        ],
        Run = RunAsync,
    };

    private static async Task<int> RunAsync(CtlContext context, Invocation invocation)
    {
        if (invocation.Arguments.Count != 1)
        {
            throw CommandException.BadArguments("make-mirror takes one destination argument");
        }

        FlagValues flags = invocation.Flags;
        string prefix = flags.Text("prefix");
        string destinationPrefix = flags.Text("dest-prefix");
        if (flags.Bool("no-dest-prefix") && destinationPrefix.Length > 0)
        {
            throw CommandException.BadArguments("`--dest-prefix` and `--no-dest-prefix` cannot be set at the same time, choose one");
        }

        destinationPrefix = destinationPrefix.Length > 0 || flags.Bool("no-dest-prefix") ? destinationPrefix : prefix;
        await using CtlSession session = await CtlSession.OpenAsync(context, invocation);
        await using EtcdClient destination = await session.ConnectAsync(DestinationOptions(context, invocation, session.Options));
        var mirror = new Mirror(
            session.Client.WithTimeout(null), destination.WithTimeout(null), KvArguments.BytesOf(prefix),
            KvArguments.BytesOf(destinationPrefix), context.Warn)
        {
            LargestTxn = (int)Math.Clamp(flags.Int64("max-txn-ops"), 1, int.MaxValue),
        };
        try
        {
            Task<Task> first = Task.WhenAny(
                mirror.RunAsync(flags.Int64("rev")), ReportAsync(context, mirror), ShowAsync(context, mirror));
            await session.Outages.DuringAsync(first.Unwrap(), session.Client, destination);
            return ExitCode.Success;
        }
        catch (RpcException e)
        {
            throw new CommandException(ExitCode.Error, ErrorText.Of(e));
        }
        catch (WatchCanceledException e)
        {
            throw new CommandException(ExitCode.Error, e.Message);
        }
    }

    /// <summary>The number of mirrored changes, each 30 seconds. Ends when nobody reads it.</summary>
    private static async Task ReportAsync(CtlContext context, Mirror mirror)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(30), context.Clock);
        while (await timer.WaitForNextTickAsync())
        {
            context.Out.Line(mirror.Total.ToString(System.Globalization.CultureInfo.InvariantCulture));
            context.Out.Flush();
        }
    }

    /// <summary>How far the copy is, for people.</summary>
    private static async Task ShowAsync(CtlContext context, Mirror mirror)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(0.5), context.Clock);
        var progress = new ProgressLine(context, "mirrored");
        while (await timer.WaitForNextTickAsync())
        {
            progress.ShowCount(mirror.Total, mirror.Expected);
        }
    }

    private static EtcdClientOptions DestinationOptions(CtlContext context, Invocation invocation, EtcdClientOptions source)
    {
        FlagValues flags = invocation.Flags;
        (string? user, string password) = ClientSettings.Credentials(context, flags.Text("dest-user"), flags.Text("dest-password"), "Destination Password: ");
        return source with
        {
            Endpoints = [invocation.Arguments[0]],
            User = user,
            Password = password,
            Token = null,
            Tls = ClientSettings.Tls(
                context,
                flags.Text("dest-cert"), flags.Text("dest-key"), flags.Text("dest-cacert"), null, flags.Bool("dest-insecure-transport"), skipVerify: false),
        };
    }
}
