using Netcd.Core.Auth;
using Netcd.Core.Proposals;
using Netcd.Core.Requests;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Storage;

namespace Netcd.Core.Api;

/// <content>Fails the requests that need a damaged database page.</content>
public sealed partial class KvApi
{
    private EtcdError DamageError => DatabaseRules.DamageError(_membership);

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
