using System.Runtime.CompilerServices;
using Google.Protobuf;
using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Checks;
using Netcd.Diagnosis.Sampling;
using Netcd.Diagnosis.Sharing;
using Netcd.Protocol.Rpc;
using Netcd.WebConsole.Answers;
using Netcd.WebConsole.Cluster;
using Netcd.WebConsole.Http;
using Netcd.WebConsole.Keys;
using Netcd.WebConsole.Sessions;

namespace Netcd.WebConsole.Live;

/// <summary>The call about what happens at present. Each part is looked at as often as its cost allows, for all pages of a user together.</summary>
/// <param name="clock">Time.</param>
internal sealed class LiveCalls(TimeProvider clock)
{
    private const int MaxLeaseKeys = 1000;
    private const int MaxLoadRows = 50;

    private static readonly TimeSpan LeaseInterval = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan PrefixInterval = TimeSpan.FromMinutes(1);

    private readonly ConditionalWeakTable<Viewer, Looks> _looks = [];

    /// <summary><c>GET live</c>.</summary>
    public async Task<IAnswer> ReadAsync(ConsoleExchange exchange, Viewer viewer)
    {
        CancellationToken aborted = exchange.Aborted;
        Looks looks = _looks.GetValue(viewer, LooksOf);
        LeaseSurvey.Result? survey = await looks.Leases.ReadAsync(aborted);
        LargestListAnswer largest = await looks.Largest.ReadAsync(aborted);

        // Slow requests and clients reveal the keys and addresses of other users.
        IMemberInsight? insight = (await viewer.Access.ReadAsync(aborted)).IsRoot ? viewer.Insight : null;
        ClusterSample sample = await viewer.Sampler.LookAsync().WaitAsync(aborted);
        return new LiveAnswer(
            survey?.Locks ?? [],
            survey?.Leases ?? new LeasesAnswer(0, []),
            insight is null ? null : [.. insight.SlowCalls.Select(Of)],
            insight is null ? null : [.. insight.Clients.Select(static client => new ClientAnswer(client.Address, client.User, client.RequestsPerSecond, client.BytesPerSecond))],
            sample.Members.Any(static member => member.Figures?.Watchers is not null) ? (long)sample.Members.Sum(static member => member.Figures?.Watchers ?? 0) : null,
            largest.Largest,
            largest.IsEstimate)
        {
            IsLocal = survey is null || sample.IsDown,
        };
    }

    /// <summary>Handles <c>GET largest</c>.</summary>
    public static async Task<IAnswer> LargestAsync(ConsoleExchange exchange, Viewer viewer) =>
        await LargestPrefixes.FindAsync(viewer, new Query(exchange.Query).Bytes("prefix"), exchange.Aborted);

    /// <summary>Handles <c>GET load</c>.</summary>
    public static async Task<IAnswer> LoadAsync(ConsoleExchange exchange, Viewer viewer)
    {
        (string by, string order) = (Choose("by", LoadRanking.Groupings), Choose("sort", LoadRanking.Orders));

        // The page polls, so asking for a user who is not root would fill the audit log with denials. The server
        // decides if there is no user, or if the roles are unknown for lack of a quorum.
        KeyAccess access = await viewer.Access.ReadAsync(exchange.Aborted);
        return (access.IsRoot || access.NeedsLogin || access == KeyAccess.Unknown)
            && await viewer.Client.LoadAsync(cancellation: exchange.Aborted).IfOfferedAsync() is { } report
            ? LoadRanking.Of(report, by, order, MaxLoadRows)
            : new LoadAnswer(null, []);

        string Choose(string name, string[] choices) =>
            new Query(exchange.Query).Text(name) is not { Length: > 0 } given ? choices[0]
            : choices.Contains(given) ? given
            : throw ConsoleException.Invalid($"{name} is not valid.", $"Use {Amounts.List(choices, "or")}.");
    }

    /// <summary>Handles <c>GET lease</c>.</summary>
    public static async Task<IAnswer> LeaseAsync(ConsoleExchange exchange, Viewer viewer)
    {
        long id = LeaseIds.Parse(new Query(exchange.Query).Text("id")) is not 0 and var given
            ? given
            : throw ConsoleException.Invalid("id is missing.", "Send the hexadecimal ID of a lease.");
        KeyAccess access = await viewer.Access.ReadAsync(exchange.Aborted);
        ReadableLeases leases = await ReadableLeases.FindAsync(viewer.Client, access, exchange.Aborted);
        LeaseTimeToLiveResponse lease =
            await Quorum.TryAsync(viewer.Client, token => leases.ReadAsync(id, token), exchange.Aborted)
            ?? throw ConsoleException.NeedsQuorum("Leases");
        return lease.TTL < 0
            ? throw ConsoleException.NotFound("The lease has expired or does not exist.")
            : new LeaseKeysAnswer(
                new LeaseAnswer(LeaseIds.ToText(id)!, lease.GrantedTTL, lease.TTL, lease.Keys.Count),
                [.. lease.Keys.Order(KeyAccess.KeyOrder).Take(MaxLeaseKeys).Select(static key => key.ToByteArray())],
                leases.IsComplete && lease.Keys.Count <= MaxLeaseKeys);
    }

    private Looks LooksOf(Viewer viewer)
    {
        var acquisitions = new LockAcquisitions(viewer.Client.Kv);
        return new Looks(
            new(LeaseInterval, clock, cancellation => SurveyAsync(viewer, acquisitions, cancellation)),
            new(PrefixInterval, clock, token => LargestPrefixes.FindAsync(viewer, ByteString.Empty, token)));
    }

    /// <summary>Returns null without a quorum, because only the leader knows when leases expire.</summary>
    private static async Task<LeaseSurvey.Result?> SurveyAsync(
        Viewer viewer, LockAcquisitions acquisitions, CancellationToken cancellation)
    {
        KeyAccess access = await viewer.Access.ReadAsync(cancellation);
        var survey = new LeaseSurvey(viewer.Client, viewer.Insight, access, acquisitions);
        return await Quorum.TryAsync(viewer.Client, survey.ReadAsync, cancellation);
    }

    private static SlowAnswer Of(SlowCall call) => new(
        call.At.ToUnixTimeMilliseconds(),
        call.What,
        call.Key,
        call.Duration.TotalMilliseconds,
        [.. call.Stages.Select(static stage => new StageAnswer(stage.Key, stage.Value.TotalMilliseconds))],
        call.Client);

    private sealed record Looks(Look<LeaseSurvey.Result?> Leases, Look<LargestListAnswer> Largest);
}
