using System.Buffers;
using Google.Protobuf;
using Netcd.Core.Host;
using Netcd.Core.State.Auth;
using Netcd.Diagnosis.Sources;
using Netcd.Protocol.Rpc;
using Netcd.Protocol.Sharing;
using Netcd.Rpc;
using Netcd.Server.Audit;
using Netcd.Server.Events;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;

namespace Netcd.Server.Sharing;

/// <summary>Carries out this member's part of an operator's call after it was authorized. Thread-safe.</summary>
internal sealed class LocalReports(EtcdMember member, MetricRegistry metrics, AuditLog? audit, ILog log)
{
    private const long MaxAgeMilliseconds = long.MaxValue / TimeSpan.TicksPerMillisecond;
    private const int MaxRevisions = 4096;

    private static readonly string[] MetricNames = [.. MemberFigures.Names, "grpc_server_handled_total"];

    public required Throttles Throttles { get; init; }

    public required LoadMeter Meter { get; init; }

    public required QuotaFile QuotaFile { get; init; }

    public required QuotaMonitor Quotas { get; init; }

    public required EventRecorder Events { get; init; }

    public required RevisionTimes Times { get; init; }

    public required ClientCredentials Credentials { get; init; }

    public ulong ClusterId => member.ClusterId;

    /// <summary>Returns this member's report.</summary>
    /// <param name="request">The call.</param>
    /// <param name="remote">The address that it came from.</param>
    /// <param name="isFromPeer">Whether it bypassed the gRPC server, which audits all other calls.</param>
    /// <exception cref="RpcException">The request is invalid, or the member cannot serve it.</exception>
    public MemberReport Serve(OperatorRequest request, string remote, bool isFromPeer = false)
    {
        MemberReport report = request.CallCase switch
        {
            OperatorRequest.CallOneofCase.Inspect => Inspect(request.Inspect),
            _ when member.IsRepairing =>
                throw new RpcException(RpcStatusCode.Unavailable, "it is repairing its database"),
            OperatorRequest.CallOneofCase.Load => Load(),
            OperatorRequest.CallOneofCase.Throttle => Throttle(request, remote, isFromPeer),
            _ => throw new RpcException(RpcStatusCode.Unimplemented, "its release of netcd lacks this call"),
        };
        (report.Id, report.Name) = (member.MemberId, member.Membership.View.Find(member.MemberId)?.Name ?? "");
        return report;
    }

    private MemberReport Inspect(InspectRequest request)
    {
        var page = new ArrayBufferWriter<byte>();
        PrometheusText.Write(metrics, page, request.SkipMetrics ? [] : MetricNames);
        return new MemberReport
        {
            Status = member.IsRepairing ? ByteString.Empty : Status().ToByteString(),
            Metrics = ByteString.CopyFrom(page.WrittenSpan),
            Events = request.WithEvents ? Events.Read() : null,
            FirstRevision = request.AgeMilliseconds <= 0
                ? 0
                : Times.FirstWithin(TimeSpan.FromMilliseconds(Math.Min(request.AgeMilliseconds, MaxAgeMilliseconds))),
            RevisionUnixMilliseconds =
            {
                request.Revisions.Take(MaxRevisions).Select(each => Times.TimeOf(each)?.ToUnixTimeMilliseconds() ?? 0),
            },
            UnixMilliseconds = DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(),
        };
    }

    private StatusResponse Status()
    {
        var status = (StatusResponse)member.Maintenance.Status(new Credentials(null, AuthCaller.Root)).Response!;
        status.Header = new ResponseHeader
        {
            ClusterId = member.ClusterId,
            MemberId = member.MemberId,
            Revision = member.Header.Revision,
            RaftTerm = member.Header.Term,
        };
        return status;
    }

    private MemberReport Load() => new(Credentials.Report())
    {
        Clients = { Meter.Recent() },
        Writers = { Meter.Writers() },
        Throttles = { Throttles.List() },
        QuotaHash = QuotaFile.Hash,
        QuotaError = QuotaFile.Error,
        QuotaWarnings = { Quotas.Warnings },
        Quotas = { Quotas.NearLimit },
    };

    private MemberReport Throttle(OperatorRequest request, string remote, bool isFromPeer)
    {
        Throttle throttle = request.Throttle;
        Throttles.Set(throttle);
        log.Warn(throttle.Milliseconds > 0 ? "throttled a client" : "lifted a throttle",
        [
            ("user", throttle.User), ("address", throttle.Address), ("rate", throttle.Rate),
            ("duration", TimeSpan.FromMilliseconds(throttle.Milliseconds)), ("by", request.User), ("remote", remote),
        ]);
        var line = new AuditEvent
        {
            Request = "Throttle",
            Kind = AuditEvent.Admin,
            User = request.User.Length > 0 ? request.User : null,
            Address = remote,
            Outcome = nameof(RpcStatusCode.OK),
        };
        if (isFromPeer && audit?.MayKeep(line) == true)
        {
            AuditDetails.AddRequest(line, new ThrottleRequest { Throttle = throttle }.ToByteArray());
            audit.Write(line);
        }

        return new MemberReport { Throttles = { Throttles.List() } };
    }
}
