using System.ComponentModel;
using Netcd.Client;
using Netcd.Protocol.Rpc;
using Netcd.Protocol.Sharing;
using Netcd.Rpc;
using Repeat = Netcd.Client.Connection.Repeat;

namespace Netcd.WebConsole.Cluster;

/// <summary>Members as a client of the cluster finds them: asked for with its rights, reached at their client URLs.</summary>
/// <param name="client">The client.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class ClientSource(EtcdClient client) : IClusterSource, IMemberInspector
{
    private volatile IReadOnlyList<Member> _known = [];

    /// <summary>The endpoints that the user gave. They may be the only addresses that this machine can reach.</summary>
    internal IReadOnlyList<string> Endpoints => client.Options.Endpoints;

    /// <inheritdoc/>
    public async Task<IReadOnlyList<Member>> ListAsync(CancellationToken cancellation)
    {
        try
        {
            return _known = (await client.Cluster.ListAsync(linearizable: false, cancellation)).Members;
        }
        catch (RpcException e) when (e.Code is not (RpcStatusCode.InvalidArgument or RpcStatusCode.Unauthenticated or RpcStatusCode.PermissionDenied))
        {
            // No endpoint responds, so the last known members, or else the endpoints, stand in for the list.
            return _known.Count > 0 ? _known : [.. client.Options.Endpoints.Select(static (endpoint, i) => new Member { ID = (ulong)i + 1, Name = endpoint, ClientURLs = { endpoint } })];
        }
    }

    /// <inheritdoc/>
    public EtcdClientOptions? SettingsOf(Member member) => member.ClientURLs.Count == 0 ? null : client.Options with { Endpoints = member.ClientURLs };

    bool IMemberInspector.IsDirect => false;

    async Task<MemberReport> IMemberInspector.InspectAsync(InspectRequest request, CancellationToken cancellation)
    {
        try
        {
            return await client.Maintenance.Calls.CallAsync(
                IMemberInspector.Method, request, MemberReport.Parser, Repeat.IfUnavailable, cancellation);
        }
        catch (RpcException e)
        {
            return new() { Problem = $"{e.Code}: {e.Message}", IsUnsupported = e.Code == RpcStatusCode.Unimplemented };
        }
    }

    /// <inheritdoc/>
    public StatusResponse? StatusOf(Member member) => null;

    /// <inheritdoc/>
    public Task<MetricsPage> ReadMetricsAsync(Member member, CancellationToken cancellation) =>
        MetricsPage.FetchAsync(member.ClientURLs.FirstOrDefault() ?? "", client.Options, cancellation);
}
