using Netcd.Client;
using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Risks;
using Netcd.Diagnosis.Sampling;
using Netcd.Protocol.Errors;
using Netcd.Rpc;

namespace Netcd.Diagnosis.Checks;

/// <summary>
/// Presents a client's own JSON Web Token to every member. This finds the mismatches that metrics cannot show: those of
/// shared secrets, and those of etcd.
/// </summary>
internal static class TokenCheck
{
    public static async Task<RiskAnswer[]> RunAsync(EtcdClient client, ClusterSample sample)
    {
        MemberSample[] members =
        [
            .. sample.Members.Where(
                static m => m is { IsReachable: true, AdvertisedProblem: null, Member.ClientURLs.Count: > 0 }),
        ];
        if (members.Length < 2 || !ClusterChecks.CanRun(sample) || TokenRisks.Of(sample).Any()
            || await JwtOfAsync(client) is not { } token)
        {
            return [];
        }

        EtcdClientOptions options = client.Options with { User = null, Password = "", Token = token };
        bool?[] verdicts = await Task.WhenAll(
            members.Select(member => AcceptsAsync(options with { Endpoints = member.Member.ClientURLs })));
        return verdicts.Contains(true) && verdicts.Contains(false)
            ? [TokenRisks.Mismatch($"A token that works on {NamesWith(true)} is invalid on {NamesWith(false)}.")]
            : [];

        string NamesWith(bool verdict) =>
            Amounts.List([.. members.Where((_, i) => verdicts[i] == verdict).Select(static member => member.Name)]);
    }

    private static async Task<string?> JwtOfAsync(EtcdClient client)
    {
        try
        {
            return await client.GetTokenAsync() is var token && token.AsSpan().Count('.') == 2 ? token : null;
        }
        catch (RpcException)
        {
            // The other checks report a failed login.
            return null;
        }
    }

    /// <summary>Returns null if the call says nothing about the token.</summary>
    private static async Task<bool?> AcceptsAsync(EtcdClientOptions options)
    {
        await using var member = new EtcdClient(options);
        try
        {
            await member.Auth.StatusAsync();
            return true;
        }
        catch (RpcException e)
        {
            return e.Message.Contains(EtcdError.InvalidAuthToken.Message(), StringComparison.Ordinal) ? false
                : e.Code == RpcStatusCode.PermissionDenied ? true
                : null;
        }
    }
}
