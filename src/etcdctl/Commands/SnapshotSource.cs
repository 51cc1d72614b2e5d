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

    /// <summary>Returns the only endpoint, or one whose member has applied every acknowledged write.</summary>
    /// <param name="session">Has the endpoints.</param>
    /// <param name="mayBeStale">Whether the member with the highest revision will do if none is current.</param>
    /// <param name="limit">Canceled when the command's timeout ends.</param>
    /// <exception cref="CommandException">There is no such member, or the endpoints are several clusters.</exception>
    public static async Task<string> ChooseAsync(CtlSession session, bool mayBeStale, CancellationToken limit)
    {
        if (session.Options.Endpoints is [var only])
        {
            return only;
        }

        // The timeout of a large snapshot can be hours, which a member that is down must not use up.
        using var late = new CancellationTokenSource(Timeout.InfiniteTimeSpan, session.Options.Clock);
        using CancellationTokenRegistration ended = limit.Register(late.Cancel);
        if (mayBeStale && session.ExplicitTimeout > TimeSpan.Zero)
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
        if (mayBeStale && current.Length == 0 && all.MaxBy(static c => c.Revision) is { Revision: > 0 } newest)
        {
            return newest.Url;
        }

        string? problem = current.Length == 0 ? "no endpoint is known to be up to date"
            : current.Any(x => current.Any(y => !Lists(x.Cluster!, y.Cluster!))) ? "the endpoints are separate clusters"
            : null;
        return problem is null ? current[0].Url : throw new CommandException(
            ExitCode.Interrupted,
            $"{problem} ({string.Join("; ", all.Select(static c => $"{c.Url}: {c.State}"))}). To save the data of one "
            + "member anyway, name only that member in --endpoints, and add --consistency=s");
    }

    // Members that were restored separately can have equal IDs, so their names and URLs are compared too.
    private static bool Lists(MemberListResponse cluster, MemberListResponse other) =>
        cluster.Header.ClusterId == other.Header.ClusterId
        && other.Members.Any(member => member.ID == other.Header.MemberId && cluster.Members.Contains(member));

    private static async Task<Candidate> AskAsync(EtcdClientOptions options, string url, CancellationToken late)
    {
        await using EtcdClient client = CtlSession.CreateClient(options with { Endpoints = [url], OnFailure = null });
        (string state, long revision) = ("", 0);
        try
        {
            StatusResponse status = await client.Maintenance.StatusAsync(late);
            revision = status.Header.Revision;
            state = $"revision {revision}";
            if (status.IsLearner)
            {
                return new(url, $"{state}, learner", revision);
            }

            // A linearizable read returns only when this member has caught up with the leader.
            await client.Kv.GetAsync(new RangeRequest { Key = KeyRange.All.Start, CountOnly = true }, late);
            MemberListResponse cluster = await client.Cluster.ListAsync(linearizable: false, late);
            return new(url, state, revision, cluster, status.Errors.Count);
        }
        catch (RpcException e)
        {
            return new(url, (state.Length > 0 ? $"{state}, " : "") + ErrorText.Of(e), revision);
        }
        catch (OperationCanceledException)
        {
            return new(url, "no response in time", revision);
        }
    }

    private sealed record Candidate(
        string Url, string State, long Revision, MemberListResponse? Cluster = null, int Errors = 0);
}
