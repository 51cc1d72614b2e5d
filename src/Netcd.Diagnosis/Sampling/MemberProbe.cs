using Netcd.Client;
using Netcd.Diagnosis.Sources;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Diagnosis.Sampling;

/// <summary>Looks at one member again and again. One look at a time.</summary>
internal sealed class MemberProbe : IDisposable
{
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(2);

    /// <summary>A page of metrics costs a server as much as thousands of other questions.</summary>
    private static readonly TimeSpan FiguresInterval = TimeSpan.FromSeconds(14);

    private readonly IClusterSource _source;
    private readonly EtcdClient _client;
    private MemberFigures? _figures;
    private MemberFigures? _figuresBefore;
    private string? _metricsProblem;
    private bool _isConnected;
    private string _problem = "";

    public MemberProbe(IClusterSource source, EtcdClientOptions settings)
    {
        _source = source;
        Settings = settings;

        // The reason for which a member cannot be reached says more than that the time was over.
        _client = new EtcdClient(settings with { RequestTimeout = Patience, OnFailure = null, OnRetry = attempt => _problem = CauseIn(attempt.Status.Message) });
    }

    /// <summary>How it is reached.</summary>
    public EtcdClientOptions Settings { get; }

    /// <summary>Requests the status and, when they are due, the metrics.</summary>
    /// <param name="member">The member whose address is asked.</param>
    /// <param name="isFresh">Whether to read the metrics even if the last ones are recent.</param>
    /// <param name="cancellation">Cancels the requests.</param>
    public async Task<MemberSample> LookAsync(Member member, bool isFresh, CancellationToken cancellation)
    {
        bool isRecent = _figuresBefore is not null && Settings.Clock.GetUtcNow() - _figures?.At < FiguresInterval;
        Task reading = isRecent && !isFresh ? Task.CompletedTask : ReadAsync(member, cancellation);
        _problem = "";
        long begun = Settings.Clock.GetTimestamp();
        MemberSample sample;
        try
        {
            StatusResponse status = _source.StatusOf(member) ?? await _client.Maintenance.StatusAsync(cancellation);
            if (!_isConnected && _source.StatusOf(member) is null)
            {
                // The first answer had to wait for the connection.
                begun = Settings.Clock.GetTimestamp();
                status = await _client.Maintenance.StatusAsync(cancellation);
            }

            _isConnected = true;
            sample = new MemberSample(member, true) { Status = status };
        }
        catch (RpcException e)
        {
            _isConnected = IsAnswer(e);
            sample = new MemberSample(member, _isConnected) { Problem = _isConnected ? "" : _problem.Length > 0 ? _problem : CauseOf(e) };
        }

        TimeSpan roundTrip = Settings.Clock.GetElapsedTime(begun);
        await reading;
        if (!sample.Answers && _figures is { WaitsForLeader: true })
        {
            return new MemberSample(member, true) { Figures = _figures, FiguresBefore = _figuresBefore };
        }

        sample = sample with { MetricsProblem = _figures is null ? _metricsProblem : null };
        return sample with { RoundTrip = sample.Answers ? roundTrip : null, Figures = _figures, FiguresBefore = _figuresBefore };
    }

    /// <inheritdoc/>
    public void Dispose() => _client.Dispose();

    /// <summary>Texts of failed connections go from what was tried to the cause.</summary>
    private static string CauseIn(string message) => message.Split("x509: ", 2) is [_, var certificate]
        ? certificate.Trim('"')
        : ProxyFailure.In(message) is { } proxy ? proxy
        : message[(message.LastIndexOf(": ", StringComparison.Ordinal) is var mark and >= 0 ? mark + 2 : 0)..].Trim('"');

    private static string CauseOf(RpcException e) =>
        e.Code == RpcStatusCode.DeadlineExceeded ? "no response in time" : CauseIn(e.Message);

    /// <summary>A member that denies a request is running.</summary>
    private static bool IsAnswer(RpcException e) => e.Code is RpcStatusCode.InvalidArgument or RpcStatusCode.Unauthenticated or RpcStatusCode.PermissionDenied;

    private async Task ReadAsync(Member member, CancellationToken cancellation)
    {
        try
        {
            MetricsPage page = await _source.ReadMetricsAsync(member, cancellation);
            MemberFigures figures = MemberFigures.Of(page, Settings.Clock.GetUtcNow());
            (_figuresBefore, _figures) = (_figures?.MemberId == figures.MemberId ? _figures : null, figures);
        }
        catch (Exception e) when (e is HttpRequestException or IOException or OperationCanceledException)
        {
            (_figuresBefore, _figures) = (null, null);
            _metricsProblem = e is OperationCanceledException ? "no response in time" : e.GetBaseException().Message;
        }
    }
}
