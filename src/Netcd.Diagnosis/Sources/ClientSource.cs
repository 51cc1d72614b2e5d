using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Protocol.Sharing;
using Netcd.Rpc;
using Repeat = Netcd.Client.Connection.Repeat;

namespace Netcd.Diagnosis.Sources;

/// <summary>Members as a client of the cluster finds them: asked for with its rights, reached at their client URLs.</summary>
/// <param name="client">The client.</param>
internal sealed class ClientSource(EtcdClient client) : IClusterSource, IMemberInspector
{
    private static readonly TimeSpan ListDelay = TimeSpan.FromSeconds(1);

    private volatile IReadOnlyList<Member> _known = [];

    /// <summary>The endpoints that the user gave. They may be the only addresses that this machine can reach.</summary>
    internal IReadOnlyList<string> Endpoints => client.Options.Endpoints;

    /// <inheritdoc/>
    public async Task<IReadOnlyList<Member>> ListAsync(CancellationToken cancellation)
    {
        using var ended = CancellationTokenSource.CreateLinkedTokenSource(cancellation);
        Task<MemberListResponse> list = client.Cluster.ListBehindProxyAsync(ended.Token);
        try
        {
            // Without a leader, nobody can log in, and a member that has restarted holds all calls.
            await Task.WhenAny(list, Task.Delay(ListDelay, client.Options.Clock, ended.Token));
            return !list.IsCompletedSuccessfully && await ListDuringOutageAsync(cancellation) is [_, ..] members
                && !list.IsCompletedSuccessfully
                ? members
                : _known = (await list).Members;
        }
        catch (RpcException e) when (e.Code is not (RpcStatusCode.InvalidArgument or RpcStatusCode.Unauthenticated or RpcStatusCode.PermissionDenied))
        {
            // No endpoint responds, so the last known members, or else the endpoints, stand in for the list.
            return _known.Count > 0 ? _known : [.. client.Options.Endpoints.Select(static (endpoint, i) => new Member { ID = (ulong)i + 1, Name = endpoint, ClientURLs = { endpoint } })];
        }
        finally
        {
            await ended.CancelAsync();
            await ((Task)list).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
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

    async Task<bool> IMemberInspector.CanReadAsync(CancellationToken cancellation)
    {
        try
        {
            await client.Kv.GetAsync(new RangeRequest { Key = KeyRange.All.Start, CountOnly = true }, cancellation);
            return true;
        }
        catch (RpcException e)
        {
            // A member checks permissions only after the quorum has confirmed the read.
            return e.Code == RpcStatusCode.PermissionDenied || e.Message == EtcdError.UserEmpty.Message();
        }
    }

    /// <inheritdoc/>
    public StatusResponse? StatusOf(Member member) => null;

    /// <inheritdoc/>
    public Task<MetricsPage> ReadMetricsAsync(Member member, CancellationToken cancellation) =>
        MetricsPage.FetchAsync(member.ClientURLs.FirstOrDefault() ?? "", client.Options, cancellation);

    /// <summary>Returns the members if the endpoints' metrics explain why the list is late, or else none.</summary>
    private async Task<IReadOnlyList<Member>> ListDuringOutageAsync(CancellationToken cancellation)
    {
        MemberFigures?[] pages = await Task.WhenAll(Endpoints.Select(url => TryReadAsync(url, cancellation)));
        int refusing = Array.FindIndex(pages, static page => page?.Integrity?.Agreement?.IsRefusing == true);
        if (refusing >= 0 && Endpoints.Count > 1)
        {
            // A member that refuses keys accepts a login only from a client that has no other member to go to.
            await using var alone = new EtcdClient(client.Options with { Endpoints = [Endpoints[refusing]] });
            return _known = (await alone.Cluster.ListBehindProxyAsync(cancellation)).Members;
        }

        if (pages.Any(static page => page?.HasLeader == true)
            || Array.Find(pages, static page => page is { WaitsForLeader: true }) is not { } witness)
        {
            return [];
        }

        return _known.Count > 0 ? _known :
        [
            .. witness.Members.Select(member => new Member(member)
            {
                ClientURLs = { Endpoints.Where((_, i) => pages[i]?.MemberId == $"{member.ID:x}").Take(1) },
            }),
        ];
    }

    private async Task<MemberFigures?> TryReadAsync(string url, CancellationToken cancellation)
    {
        try
        {
            return MemberFigures.Of(await MetricsPage.FetchAsync(url, client.Options, cancellation), default);
        }
        catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException)
        {
            return null;
        }
    }
}
