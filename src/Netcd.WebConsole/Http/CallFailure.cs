using Netcd.Client;
using Netcd.Rpc;

namespace Netcd.WebConsole.Http;

/// <summary>Failed calls as people understand them.</summary>
internal static class CallFailure
{
    private const string Prefix = "etcdserver: ";

    /// <summary>What a failed call means for a viewer.</summary>
    public static ConsoleException Explain(RpcException e) => e.Code switch
    {
        RpcStatusCode.Unauthenticated => ConsoleException.Unauthenticated("Your session has ended."),
        RpcStatusCode.InvalidArgument when e.Message.Contains("user name is empty", StringComparison.Ordinal) => ConsoleException.Unauthenticated("This cluster requires authentication."),
        RpcStatusCode.InvalidArgument when e.Message.Contains("authentication failed", StringComparison.Ordinal) =>
            ConsoleException.Unauthenticated("Your password was changed, or your user was deleted."),
        RpcStatusCode.PermissionDenied => new(403, "forbidden", "Permission denied.", "Ask an administrator for access."),
        RpcStatusCode.OutOfRange when e.Message.Contains("compacted", StringComparison.Ordinal) => new(410, "compacted", "This revision has been compacted.", "Choose a newer revision."),
        RpcStatusCode.ResourceExhausted when e.Message.Contains("space exceeded", StringComparison.Ordinal) =>
            new(503, "unavailable", "The database is out of space.", "The overview shows how to free space."),
        RpcStatusCode.ResourceExhausted when e.Message.Contains("larger than max", StringComparison.Ordinal) =>
            new(413, "invalid", "The data is too large: " + TextOf(e), "Use a smaller value or fewer keys."),
        RpcStatusCode.ResourceExhausted =>
            new(429, "refused", "The request was refused: " + TextOf(e), "Try again later, or ask an administrator."),
        RpcStatusCode.NotFound => ConsoleException.NotFound(TextOf(e)),
        RpcStatusCode.InvalidArgument or RpcStatusCode.OutOfRange or RpcStatusCode.FailedPrecondition or RpcStatusCode.AlreadyExists => new(400, "invalid", TextOf(e)),
        _ when CallReport.IsDivergence(e.Message) => new(
            503,
            "unavailable",
            "This member serves no keys, because its keys differ from those of other members.",
            "Open the console of another member. The overview shows the next steps."),
        _ => new(503, "unavailable", "The cluster did not respond: " + TextOf(e), "The overview shows which members are down."),
    };

    private static string TextOf(RpcException e) => e.Message.StartsWith(Prefix, StringComparison.Ordinal) ? e.Message[Prefix.Length..] : e.Message;
}
