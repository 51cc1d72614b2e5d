using Netcd.Client;
using Netcd.Etcdctl.Session;
using Netcd.Protocol.Errors;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Etcdctl.Commands;

/// <summary>Gets hashes from several members that can be compared, although clients keep writing.</summary>
internal sealed class CommonRevisionHashes(CtlSession session)
{
    private const int Rounds = 5;
    private const int Polls = 50;
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    private readonly Dictionary<string, HashKVResponse> _hashes = [];
    private readonly Dictionary<string, string> _errors = [];

    /// <summary>Hashes each voter at a revision. With 0, it uses the newest revision of each cluster.</summary>
    /// <returns>The hashes in the order of the endpoints, and the last error if there was one.</returns>
    public async Task<(List<(string, HashKVResponse)> Found, string? Error)> ReadAsync(
        IReadOnlyList<string> endpoints, long revision)
    {
        var voters = new List<(string Endpoint, ResponseHeader Header)>();
        foreach (string endpoint in endpoints.Distinct())
        {
            StatusResponse? status = await RefusesLoginAsLearnerAsync(endpoint)
                ? new StatusResponse { IsLearner = true }
                : await AskAsync(endpoint, static client => client.Maintenance.StatusAsync());
            if (status is { IsLearner: true })
            {
                session.Warn($"Warning: skipping {endpoint}, because a learner does not serve hashes.");
            }
            else if (status is not null)
            {
                session.Release.Hear(status.Version);
                voters.Add((endpoint, status.Header));
            }
        }

        foreach (var cluster in voters.GroupBy(static voter => voter.Header.ClusterId))
        {
            string[] members = [.. cluster.Select(static voter => voter.Endpoint)];

            // The lowest revision would hide a member that lacks the last writes.
            await (revision == 0
                ? HashTogetherAsync(members, cluster.Max(static voter => voter.Header.Revision))
                : HashEachAsync(members, client => client.Maintenance.HashKvAsync(revision)));
        }

        foreach ((string endpoint, string error) in _errors)
        {
            session.Warn($"Failed to get the hash of endpoint {endpoint} ({error})");
        }

        return ([.. endpoints.Where(_hashes.ContainsKey).Select(endpoint => (endpoint, _hashes[endpoint]))],
            _errors.Values.LastOrDefault() ?? (_hashes.Count == 0 ? "all endpoints are learners" : null));
    }

    /// <summary>The client would repeat such a login until its timeout. The next call reports other failures.</summary>
    private async Task<bool> RefusesLoginAsLearnerAsync(string endpoint)
    {
        using var refused = new CancellationTokenSource();
        await using EtcdClient client = CtlSession.CreateClient(session.Options with
        {
            Endpoints = [endpoint],
            OnRetry = attempt =>
            {
                if (attempt.Status.Message == EtcdError.NotSupportedForLearner.Message())
                {
                    refused.Cancel();
                }
            },
        });
        await client.LogInAsync(refused.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return refused.IsCancellationRequested;
    }

    /// <summary>A compaction changes the hash too, so one that happens during a round needs another round.</summary>
    private async Task HashTogetherAsync(string[] members, long revision)
    {
        for (int round = 1; ; round++)
        {
            long newest = revision;
            bool isOvertaken = false;
            await HashEachAsync(members, async client =>
            {
                await CatchUpAsync(client, revision);
                try
                {
                    return await client.Maintenance.HashKvAsync(revision);
                }
                catch (RpcException e) when (e.Message.EndsWith("has been compacted", StringComparison.Ordinal))
                {
                    // Some versions of etcd hash the revision of their last compaction only if it is not named.
                    HashKVResponse current = await client.Maintenance.HashKvAsync(0);
                    if (current.Header.Revision == revision)
                    {
                        return current;
                    }

                    (isOvertaken, newest) = (true, current.Header.Revision);
                    throw;
                }
            });
            HashKVResponse[] hashes = [.. members.Where(_hashes.ContainsKey).Select(member => _hashes[member])];
            if (!isOvertaken && hashes.DistinctBy(static hash => hash.CompactRevision).Count() <= 1)
            {
                return;
            }

            if (round == Rounds)
            {
                session.Warn("Warning: the members are compacted to different revisions, so their hashes may differ.");
                return;
            }

            revision = hashes.Select(static hash => hash.Header.Revision).Append(newest).Max();
        }
    }

    /// <summary>If the member stays behind, the request for its hash reports a future revision.</summary>
    private async Task CatchUpAsync(EtcdClient client, long revision)
    {
        for (int poll = 0; poll < Polls && (await client.Maintenance.StatusAsync()).Header.Revision < revision; poll++)
        {
            await Task.Delay(PollInterval, session.Options.Clock);
        }
    }

    private async Task HashEachAsync(string[] members, Func<EtcdClient, Task<HashKVResponse>> hash)
    {
        foreach (string member in members)
        {
            _hashes.Remove(member);
            if (await AskAsync(member, hash) is { } response)
            {
                _hashes[member] = response;
            }
        }
    }

    private async Task<T?> AskAsync<T>(string endpoint, Func<EtcdClient, Task<T>> ask)
        where T : class
    {
        _errors.Remove(endpoint);
        await using EtcdClient client = await session.ConnectAsync(session.Options with { Endpoints = [endpoint] });
        try
        {
            return await ask(client);
        }
        catch (RpcException e)
        {
            _errors[endpoint] = ErrorText.Of(e);
            return null;
        }
    }
}
