using Netcd.Client;
using Netcd.Core.Api;
using Netcd.Diagnosis.Sources;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Protocol.Sharing;
using Netcd.Server.Sharing;

namespace Netcd.Server.WebConsole;

/// <summary>
/// The members as one of them knows them, so also without a leader. The others are asked at their peer ports, because
/// the cluster depends on those, and this member has the certificates for them.
/// </summary>
internal sealed class MemberSource(ClusterApi cluster, MaintenanceApi maintenance, OperatorCalls calls)
    : IClusterSource, IMemberInspector
{
    /// <inheritdoc/>
    public bool IsDirect => true;

    /// <inheritdoc/>
    public Task<IReadOnlyList<Member>> ListAsync(CancellationToken cancellation) =>
        Task.FromResult<IReadOnlyList<Member>>(
        [
            .. cluster.Membership.Members.Select(static member => new Member
            {
                ID = member.Id,
                Name = member.Name,
                IsLearner = member.IsLearner,
                PeerURLs = { member.PeerUrls },
                ClientURLs = { member.ClientUrls },
            }),
        ]);

    /// <inheritdoc/>
    public Task<MemberReport> InspectAsync(InspectRequest request, CancellationToken cancellation) =>
        calls.AskAsync(request.MemberId, new OperatorRequest { Inspect = request }).WaitAsync(cancellation);

    /// <inheritdoc/>
    public async Task<bool> CanReadAsync(CancellationToken cancellation) =>
        await maintenance.TryReadAsync(isSerializable: false).AsTask().WaitAsync(cancellation) == EtcdError.None;

    /// <inheritdoc/>
    public EtcdClientOptions? SettingsOf(Member member) =>
        member.Name.Length == 0 && member.ID != cluster.MemberId
            ? null
            : calls.GrpcSettingsOf(member.PeerURLs, member.ClientURLs);

    /// <inheritdoc/>
    public StatusResponse? StatusOf(Member member) => null;

    /// <inheritdoc/>
    public Task<MetricsPage> ReadMetricsAsync(Member member, CancellationToken cancellation) =>
        MetricsPage.ReadAsync(member.ClientURLs.FirstOrDefault() ?? "", calls.ClientTls, cancellation);
}
