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
    /// <exception cref="CommandException">There is no such member, or the endpoints are several clusters.</exception>
    public static async Task<string> ChooseAsync(CtlSession session)
    {
        if (session.Options.Endpoints is [var only])
        {
            return only;
        }

        // The timeout of a large snapshot can be hours, which a member that is down must not use up.
        using var late = new CancellationTokenSource(Timeout.InfiniteTimeSpan, session.Options.Clock);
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
        string? problem = current.Length == 0 ? "no endpoint is known to be up to date"
            : current.Any(x => current.Any(y => !Lists(x.Cluster!, y.Cluster!))) ? "the endpoints are separate clusters"
            : null;
        return problem is null ? current[0].Url : throw new CommandException(
            ExitCode.Interrupted,
            $"{problem} ({string.Join("; ", all.Select(static c => $"{c.Url}: {c.State}"))}). To save the data of one "
            + "member anyway, name only that member in --endpoints");
    }

    // Members that were restored separately can have equal IDs, so their names and URLs are compared too.
    private static bool Lists(MemberListResponse cluster, MemberListResponse other) =>
        cluster.Header.ClusterId == other.Header.ClusterId
        && other.Members.Any(member => member.ID == other.Header.MemberId && cluster.Members.Contains(member));

    private static async Task<Candidate> AskAsync(EtcdClientOptions options, string url, CancellationToken late)
    {
        await using EtcdClient client = CtlSession.CreateClient(options with { Endpoints = [url], OnFailure = null });
        string state = "";
        try
        {
            StatusResponse status = await client.Maintenance.StatusAsync(late);
            state = $"revision {status.Header.Revision}";
            if (status.IsLearner)
            {
                return new(url, $"{state}, learner");
            }

            // A linearizable read returns only when this member has caught up with the leader.
            await client.Kv.GetAsync(new RangeRequest { Key = KeyRange.All.Start, CountOnly = true }, late);
            return new(url, state, await client.Cluster.ListAsync(linearizable: false, late), status.Errors.Count);
        }
        catch (RpcException e)
        {
            return new(url, (state.Length > 0 ? $"{state}, " : "") + ErrorText.Of(e));
        }
        catch (OperationCanceledException)
        {
            return new(url, "no response in time");
        }
    }

    private sealed record Candidate(string Url, string State, MemberListResponse? Cluster = null, int Errors = 0);
}
