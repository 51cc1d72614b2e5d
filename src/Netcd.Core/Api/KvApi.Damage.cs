using Netcd.Core.Auth;
using Netcd.Core.Requests;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Storage;

namespace Netcd.Core.Api;

/// <content>Fails the requests that need a damaged database page.</content>
public sealed partial class KvApi
{
    /// <summary>Clients retry "server stopped" at another member, but give up on "corrupt cluster".</summary>
    private EtcdError DamageError => _membership.HasOtherVoters ? EtcdError.Stopped : EtcdError.Corrupt;

    private ApplyResult ReadIntactRange(in RangeRequestView request, in AuthCaller caller)
    {
        try
        {
            return ReadRange(request, caller);
        }
        catch (InvalidDatabaseException)
        {
            return ApplyResult.Failed(DamageError);
        }
    }

    private ApplyResult ReadIntactTxn(ReadOnlySpan<byte> request, in Credentials credentials)
    {
        try
        {
            return ReadTxn(request, credentials);
        }
        catch (InvalidDatabaseException)
        {
            return ApplyResult.Failed(DamageError);
        }
    }
}
