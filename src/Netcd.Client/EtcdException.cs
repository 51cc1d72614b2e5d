using Netcd.Rpc;

namespace Netcd.Client;

/// <summary>
/// The exception that is thrown when a call to the cluster fails. The methods of <see cref="IEtcdClient"/> throw other
/// types only for cancellation, invalid arguments and a disposed client.
/// </summary>
public class EtcdException : Exception
{
    /// <summary>Creates an exception, for example in a test double.</summary>
    /// <param name="message">The description of the failure.</param>
    /// <param name="inner">The exception that caused it.</param>
    public EtcdException(string message, Exception? inner = null)
        : base(message, inner)
    {
    }

    private EtcdException(RpcException cause, CallReport? report)
        : base(Describe(cause, report), cause)
    {
        Code = cause.Code;
        MayHaveHappened = report?.MayHaveHappened ?? true;
        Attempts = report?.Attempts ?? [];
        RetryAfter = CallReport.RetryHint(cause);
    }

    /// <summary>The gRPC status code.</summary>
    public RpcStatusCode Code { get; init; } = RpcStatusCode.Unknown;

    /// <summary>
    /// Whether the request may have taken effect, or may still take effect, because its response was lost. If false, it
    /// had no effect.
    /// </summary>
    public bool MayHaveHappened { get; init; }

    /// <summary>The failed attempts, each with its endpoint and status.</summary>
    public IReadOnlyList<FailedAttempt> Attempts { get; init; } = [];

    /// <summary>
    /// Whether the same call may succeed later without any change on your side, for example after a timeout, an
    /// election or a rate limit. Check <see cref="MayHaveHappened"/> before you repeat a write that is not idempotent.
    /// </summary>
    public bool IsTransient => Code switch
    {
        RpcStatusCode.Unavailable => InnerException is not RpcException { IsLasting: true },
        RpcStatusCode.DeadlineExceeded or RpcStatusCode.Aborted or RpcStatusCode.Canceled => true,

        // The same code also reports a full database or prefix, a blocked client and a message that is too large.
        RpcStatusCode.ResourceExhausted => RetryAfter is not null || Mentions("too many requests")
            || Mentions("written bytes per second") || Mentions("an operator has throttled"),
        RpcStatusCode.InvalidArgument => Mentions("revision of auth store is old"),
        RpcStatusCode.Internal => !Mentions("marshalling"),

        // etcd has no code for dropped proposals, which are transient, or for these login errors, which are not.
        RpcStatusCode.Unknown => !Mentions("auth: ") && !Mentions("bcrypt: "),
        _ => false,
    };

    /// <summary>
    /// How long the server asked the client to wait before another attempt, or null if it did not say. The client waits
    /// and makes up to five attempts by itself, if the delay fits into <see cref="EtcdClientOptions.RequestTimeout"/>.
    /// </summary>
    public TimeSpan? RetryAfter { get; init; }

    internal static EtcdException Of(RpcException e) => new(e, CallReport.Of(e));

    private bool Mentions(string text) => Message.Contains(text, StringComparison.Ordinal);

    private static string Describe(RpcException e, CallReport? report)
    {
        string what = e.Code == RpcStatusCode.DeadlineExceeded && e.Message == "context deadline exceeded"
            ? "the request timed out"
            : e.Message;
        string where = string.Join("; ", (report?.Attempts ?? []).GroupBy(static attempt => (attempt.Endpoint, attempt.Status.Message)).Select(group =>
            $"{group.Key.Endpoint}{(group.Key.Message == e.Message ? "" : ": " + group.Key.Message)}{(group.Count() > 1 ? $" ({group.Count()} times)" : "")}"));
        return where.Length > 0 ? $"{what} ({where})" : what;
    }
}
