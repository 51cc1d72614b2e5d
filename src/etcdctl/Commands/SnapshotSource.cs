using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.CommandLine.Commands;
using Netcd.Etcdctl.Session;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Etcdctl.Commands;

/// <summary>Chooses the endpoint from which <c>snapshot save</c> reads.</summary>
internal static class SnapshotSource
{
    private static readonly TimeSpan WaitForOthers = TimeSpan.FromSeconds(2);

    /// <summary>Returns the only endpoint, a current one, or else the one with the highest revision.</summary>
    /// <param name="session">Has the endpoints.</param>
    /// <param name="limit">Canceled when the command's timeout ends.</param>
    /// <returns>The endpoint, and why it is not known to be current if it was asked.</returns>
    /// <exception cref="CommandException">No member responds, or the endpoints are several clusters.</exception>
    public static async Task<(string Url, string? Doubt)> ChooseAsync(CtlSession session, CancellationToken limit)
    {
        if (session.Options.Endpoints is [var only])
        {
            return (only, null);
        }

        // The timeout of a large snapshot can be hours, which a member that is down must not use up.
        using var late = new CancellationTokenSource(Timeout.InfiniteTimeSpan, session.Options.Clock);
        using CancellationTokenRegistration ended = limit.Register(late.Cancel);
        if (session.ExplicitTimeout > TimeSpan.Zero)
        {
            late.CancelAfter(session.ExplicitTimeout / 2);
        }

        Candidate[] all = await Task.WhenAll(session.Options.Endpoints.Select(async url =>
        {
            Candidate candidate = await AskAsync(session.Options, url, late.Token);
            if (candidate.Cluster is not null)
            {
                late.CancelAfter(WaitForOthers);
            }

            return candidate;
        }));
        Candidate[] current = [.. all.Where(static c => c.Cluster is not null).OrderBy(static c => c.Errors)];
        Candidate[] responding = [.. all.Where(static c => c.Header is not null)];
        bool isSplit = current.Length == 0
            ? responding.DistinctBy(static c => c.Header!.ClusterId).Count() > 1
            : current.Any(x => current.Any(y => !Lists(x.Cluster!, y.Cluster!)));
        if (!isSplit && responding.MaxBy(static c => c.Header!.Revision) is { } newest)
        {
            return current.Length > 0 ? (current[0].Url, null) : (newest.Url, newest.State);
        }

        string problem = isSplit ? "the endpoints are separate clusters" : "no endpoint responds";
        string advice = isSplit ? ". To save the data of one member anyway, name only that member in --endpoints" : "";
        throw new CommandException(
            ExitCode.Interrupted,
            $"{problem} ({string.Join("; ", all.Select(static c => $"{c.Url}: {c.State}"))}){advice}");
    }

    // Members that were restored separately can have equal IDs, so their names and URLs are compared too.
    private static bool Lists(MemberListResponse cluster, MemberListResponse other) =>
        cluster.Header.ClusterId == other.Header.ClusterId
        && other.Members.Any(member => member.ID == other.Header.MemberId && cluster.Members.Contains(member));

    private static async Task<Candidate> AskAsync(EtcdClientOptions options, string url, CancellationToken late)
    {
        await using EtcdClient client = CtlSession.CreateClient(options with { Endpoints = [url], OnFailure = null });
        (string state, ResponseHeader? header) = ("", null);
        try
        {
            StatusResponse status = await client.Maintenance.StatusAsync(late);
            header = status.Header;
            state = $"revision {header.Revision}";
            if (status.IsLearner)
            {
                return new(url, $"{state}, learner", header);
            }

            // A linearizable read returns only when this member has caught up with the leader.
            await client.Kv.GetAsync(new RangeRequest { Key = KeyRange.All.Start, CountOnly = true }, late);
            MemberListResponse cluster = await client.Cluster.ListAsync(linearizable: false, late);
            return new(url, state, header, cluster, status.Errors.Count);
        }
        catch (RpcException e)
        {
            return new(url, (state.Length > 0 ? $"{state}, " : "") + ErrorText.Of(e), header);
        }
        catch (OperationCanceledException)
        {
            return new(url, "no response in time", header);
        }
    }

    private sealed record Candidate(
        string Url, string State, ResponseHeader? Header, MemberListResponse? Cluster = null, int Errors = 0);
}
