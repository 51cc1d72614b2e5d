using System.Text;
using Google.Protobuf;
using Netcd.Core.Bootstrap;
using Netcd.Core.Duties.Recovery;
using Netcd.Core.Membership;
using Netcd.Core.Replication.Proposals;
using Netcd.Core.Replication.Requests;
using Netcd.Core.Runtime.Lifecycle;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Membership;
using Netcd.Core.State.V2;
using Netcd.Protocol.Codec;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Membership;
using Netcd.Telemetry.Failpoints;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Duties.Versions;

/// <summary>Writes through the log what the cluster has to know of this member: its name and client URLs, and as leader the cluster version.</summary>
internal sealed class MemberAnnouncer(MemberOptions options, ClusterMembership membership, Proposer proposer, TimeProvider clock, ILog log)
{
    private static readonly TimeSpan FirstRetry = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan LongestRetry = TimeSpan.FromSeconds(1);

    /// <summary>Completes when this member may announce itself (see <see cref="LostDataCheck"/>).</summary>
    public required Task Permission { get; init; }

    /// <summary>Raises the revision of a restored cluster, before the member may serve.</summary>
    public required RestoreCompletion Restore { get; init; }

    /// <summary>Compares the keys with those of the other members, before the member may serve them.</summary>
    public required Func<Task> Compare { get; init; }

    /// <summary>Knows what the other members can read.</summary>
    public required AnnouncementForm Form { get; init; }

    /// <summary>Cancelled when the member stops.</summary>
    public required CancellationToken Stopping { get; init; }

    /// <summary>Is told when the member has published its attributes.</summary>
    public required MemberState State { get; init; }

    /// <summary>Publishes name and client URLs; tries until it worked. Afterwards the member may serve clients.</summary>
    /// <exception cref="OperationCanceledException">The member stops.</exception>
    public async Task PublishAttributesAsync(CancellationToken cancellation)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellation, Stopping);
        cancellation = ending.Token;
        await Permission.WaitOrCancelAsync(cancellation);
        await Restore.WaitAsync(cancellation);
        Failpoint.Reach("beforePublishing");
        string path = MembershipPaths.Attributes(membership.LocalId);
        for (TimeSpan pause = FirstRetry; ; pause = pause * 2 < LongestRetry ? pause * 2 : LongestRetry)
        {
            bool isV3 = await Form.IsV3Async(cancellation);
            ApplyResult result = await (isV3
                ? proposer.ProposeAsync(InternalRequestKind.ClusterMemberAttrSet, Attributes())
                : proposer.ProposeAsync(Put(path, OldAttributes())));
            cancellation.ThrowIfCancellationRequested();
            if (result.Error == EtcdError.None)
            {
                await Compare().WaitOrCancelAsync(cancellation);
                State.Publish();
                log.Info("published local member to cluster through raft", [
                    ("local-member-id", MemberIds.ToText(membership.LocalId)),
                    ("local-member-attributes", $"{{Name:{options.Name} ClientURLs:[{string.Join(' ', options.ClientUrls)}]}}"),
                    ("request-path", path),
                    ("cluster-id", MemberIds.ToText(membership.ClusterId))]);
                return;
            }

            log.Warn("failed to publish local member to cluster through raft", [("local-member-id", MemberIds.ToText(membership.LocalId)), ("error", result.Error.Message())]);
            // An attempt that was given up may still be on its way through the log: too many of them would hold up the next.
            await Task.Delay(pause, clock, cancellation);
        }
    }

    /// <summary>Proposes a cluster version, unless this member no longer leads in the term of its choice.</summary>
    public async Task ProposeClusterVersionAsync(EtcdVersion version, ulong term)
    {
        bool isV3 = await Form.IsV3Async(Stopping);
        EtcdVersion? current = membership.View.ClusterVersion;
        if (current is null)
        {
            log.Info($"setting up initial cluster version using {Api(isV3)} API", [("cluster-version", version.MajorMinor)]);
        }
        else
        {
            log.Info($"updating cluster version using {Api(isV3)} API", [("from", current.Value.MajorMinor), ("to", version.MajorMinor)]);
        }

        var request = new ClusterVersionSetRequest { Ver = version.ToString() };
        InternalRequestKind kind = isV3 ? InternalRequestKind.ClusterVersionSet : InternalRequestKind.None;
        Func<ulong, byte[]> encode = isV3
            ? id => InternalRequestWriter.Encode(kind, request.ToByteArray(), id)
            : Put(MembershipPaths.Version, request.Ver);
        ApplyResult result = await proposer.ProposeAsLeaderAsync(kind, encode, term);
        if (result.Error == EtcdError.None)
        {
            log.Info("cluster version is updated", [("cluster-version", version.MajorMinor)]);
        }
    }

    private static string Api(bool isV3) => isV3 ? "v3" : "v2";

    private ClusterMemberAttrSetRequest Attributes() =>
        new() { MemberID = membership.LocalId, MemberAttributes = new Attributes { Name = options.Name, ClientUrls = { options.ClientUrls } } };

    private string OldAttributes() => Encoding.UTF8.GetString(MemberJson.WriteAttributes(new MemberAttributes(options.Name, [.. options.ClientUrls])));

    private static Func<ulong, byte[]> Put(string path, string value) =>
        id => V2RequestCodec.Encode(new V2Request { Id = id, Method = V2Request.Put, Path = path, Value = value });
}
