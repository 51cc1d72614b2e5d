using Google.Protobuf;
using Netcd.CommandLine.Answers;
using Netcd.CommandLine.Commands;
using Netcd.Core.Host.Offline;
using Netcd.Protocol.Sharing;
using Netcd.Storage.Disk.Local;

namespace Netcd.Etcdutl.Commands;

/// <summary>The du command for files.</summary>
internal static class UsageCommand
{
    public static Command<ToolContext> Du { get; } = new()
    {
        Usage = "du <snapshot or data directory> [prefix]",
        NeedsFullName = true,
        Summary = "Shows the space that keys and their history use in a snapshot or a stopped member",
        Description = "Works with the files of etcd and netcd, and changes nothing. The sizes are exact.",
        Flags = [UsageAnswer.Limit],
        Run = RunAsync,
    };

    private static async Task<int> RunAsync(ToolContext context, Invocation invocation)
    {
        if (invocation.Arguments.Count is not (1 or 2))
        {
            throw CommandException.BadArguments("du needs a snapshot or a data directory, and optionally a prefix");
        }

        Printer printer = Printer.From(context, invocation.Flags);
        var request = new UsageRequest
        {
            Prefix = ByteString.CopyFromUtf8(invocation.Arguments.ElementAtOrDefault(1) ?? ""),
            Limit = UsageAnswer.LimitOf(invocation.Flags),
        };
        printer.Print(new UsageAnswer(await GlobalFlags.Work(context, invocation.Flags).RunAsync(
            () => OfflineUsage.Read(new LocalDisk(), invocation.Arguments[0], request, context.Log))));
        return ExitCode.Success;
    }
}
