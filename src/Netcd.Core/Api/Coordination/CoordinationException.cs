using Netcd.Protocol.Errors;

namespace Netcd.Core.Api.Coordination;

/// <summary>The failure of a request that a lock or an election made for its caller.</summary>
internal sealed class CoordinationException(string message, EtcdError error = EtcdError.None) : Exception(message)
{
    private const int Unavailable = 14;

    public CoordinationException(EtcdError error)
        : this(error.Message(), error)
    {
    }

    /// <summary>The request's error, or none if it has only a message.</summary>
    public EtcdError Error => error;

    /// <summary>Whether the quota of a prefix or a user refused the request.</summary>
    public bool IsOverQuota { get; init; }

    /// <summary>Whether this member may serve the same request later, for example after an election.</summary>
    public bool IsTransient => error is EtcdError.TooManyRequests or EtcdError.ProposalDropped
        || (error is not (EtcdError.None or EtcdError.Stopped) && error.Code() == Unavailable);
}
