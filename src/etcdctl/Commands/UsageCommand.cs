using Google.Protobuf;
using Netcd.CommandLine.Answers;
using Netcd.CommandLine.Commands;
using Netcd.Diagnosis.Sharing;
using Netcd.Etcdctl.Past;
using Netcd.Etcdctl.Session;
using Netcd.Protocol.Sharing;

namespace Netcd.Etcdctl.Commands;

/// <summary>The du command.</summary>
internal static class UsageCommand
{
    public static Command<CtlContext> Du { get; } = new()
    {
        Usage = "du [options] [prefix]",
        NeedsFullName = true,
        Summary = "Shows the space that keys and their history use below a prefix",
        Description =
            "Lists the largest entries of the first level at which the keys differ, and the keys with the most "
            + "history. It counts only keys that you may read. Sizes are those of keys and values, and are estimated "
            + "in a large database. It also shows the quota rules in force with their use, and the number of leases "
            + "of each user. For etcd, save a snapshot and use `etcdutl du`.",
        Flags = [UsageAnswer.Limit, KeySelection.NamespaceFlag],
        Run = RunAsync,
    };

    private static async Task<int> RunAsync(CtlContext context, Invocation invocation)
    {
        int limit = UsageAnswer.LimitOf(invocation.Flags);
        ByteString prefix = invocation.Arguments switch
        {
            [] => ByteString.Empty,
            [var only] => KvArguments.BytesOf(only),
            _ => throw CommandException.BadArguments("du takes at most one argument, the prefix"),
        };
        var selection = KeySelection.Of(prefix, invocation.Flags);
        await using CtlSession session = await CtlSession.OpenAsync(context, invocation);
        Task<UsageResponse> usage = selection.Namespace is { } space
            ? new NamespaceUsage(session.Client, selection, space).MeasureAsync(limit)
            : session.Client.UsageAsync(prefix, limit);
        session.Print(new UsageAnswer(await usage.RequireNetcdAsync("; save a snapshot and run `etcdutl du` on it")));
        return ExitCode.Success;
    }
}
