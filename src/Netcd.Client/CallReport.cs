using System.Globalization;
using Netcd.Protocol.Errors;
using Netcd.Rpc;

namespace Netcd.Client;

/// <summary>What is known of a call that failed for good, beyond its status.</summary>
/// <param name="Attempts">All attempts, the last one included.</param>
/// <param name="MayHaveHappened">Whether a member may have carried the request out.</param>
internal sealed record CallReport(IReadOnlyList<FailedAttempt> Attempts, bool MayHaveHappened)
{
    /// <summary>The report that came with a failure; null: none.</summary>
    public static CallReport? Of(RpcException e) => e.Data[nameof(CallReport)] as CallReport;

    /// <summary>Lets a failure carry this report.</summary>
    public void Join(RpcException e) => e.Data[nameof(CallReport)] = this;

    /// <summary>Returns the delay that an overloaded server asked for when it refused a call, or null.</summary>
    public static TimeSpan? RetryHint(RpcException e)
    {
        // In gRPC's retry design, a negative or malformed value means that the call must not be retried.
        string? hint = e.Trailers.FirstOrDefault(static trailer => trailer.Key == "grpc-retry-pushback-ms").Value;
        return e.Code == RpcStatusCode.ResourceExhausted
            && int.TryParse(hint, NumberStyles.None, CultureInfo.InvariantCulture, out int milliseconds)
            ? TimeSpan.FromMilliseconds(milliseconds)
            : null;
    }

    /// <summary>Whether a member that answered so surely did not do what it was asked for.</summary>
    public static bool IsRefusal(RpcException e) => e.IsUnsent || e.Code is RpcStatusCode.InvalidArgument or RpcStatusCode.NotFound or RpcStatusCode.AlreadyExists
        or RpcStatusCode.PermissionDenied or RpcStatusCode.ResourceExhausted or RpcStatusCode.FailedPrecondition or RpcStatusCode.OutOfRange
        or RpcStatusCode.Unimplemented or RpcStatusCode.Unauthenticated || NeedsAnotherMember(e)
        || e.Message == MemberRefusals.NoLeader;

    /// <summary>Returns whether access was denied. etcd reports a wrong login as an invalid argument.</summary>
    public static bool IsDenial(RpcStatusCode code) =>
        code is RpcStatusCode.PermissionDenied or RpcStatusCode.Unauthenticated or RpcStatusCode.InvalidArgument;

    /// <summary>Returns whether a call failed because its connection did, and not with a server's status.</summary>
    public static bool IsBrokenConnection(RpcException e) =>
        e is { Code: RpcStatusCode.Unavailable, InnerException: not null };

    /// <summary>Returns whether a member rejected a call unread, for a reason that applies only to itself.</summary>
    public static bool NeedsAnotherMember(RpcException e) =>
        MemberRefusals.IsOwnFault(e.Message) || e.Message == EtcdError.NotSupportedForLearner.Message();

    /// <summary>Returns whether a message says that a member refuses calls because its keys differ.</summary>
    public static bool IsDivergence(string message) => message == MemberRefusals.Divergent;

    /// <summary>Returns whether a failure may be due to the member or the way to it, and not to the request.</summary>
    public static bool BlamesMember(RpcException e) =>
        e.Code is RpcStatusCode.Unavailable or RpcStatusCode.DeadlineExceeded or RpcStatusCode.Canceled
        || NeedsAnotherMember(e) || e.Message == EtcdError.ProposalDropped.Message();
}
