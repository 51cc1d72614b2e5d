using Netcd.Client;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Output;
using Netcd.Etcdctl.Answers;
using Netcd.Etcdctl.Session;
using Netcd.Primitives.GoText;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Etcdctl.Commands;

/// <summary>endpoint: asks each member by itself.</summary>
internal static class EndpointCommands
{
    /// <summary>The flag that takes the members from the cluster instead of the flags.</summary>
    public static readonly Flag Cluster = Flag.Switch("cluster", "use the endpoints of all cluster members");

    /// <summary>The group.</summary>
    public static Command<CtlContext> Endpoint { get; } = new()
    {
        Usage = "endpoint <subcommand>",
        Summary = "Checks individual endpoints",
        SharedFlags = [Cluster],
        Commands =
        [
            new()
            {
                Usage = "health",
                UsedArguments = 0,
                Summary = "Checks that each endpoint responds and has no alarms",
                Run = HealthAsync,
            },
            new()
            {
                Usage = "status",
                UsedArguments = 0,
                Summary = "Shows the status of each endpoint",
                Description =
                    """
                    The columns are: endpoint, ID, version, storage version, db size, in use, percentage not in use,
                    quota, is leader, is learner, raft term, raft index, raft applied index, errors, downgrade target
                    version, downgrade enabled.
                    For etcd 3.5 and older, the columns are: endpoint, ID, version, db size, is leader, is learner,
                    raft term, raft index, raft applied index, errors.
                    """,
                Run = StatusAsync,
            },
            new()
            {
                Usage = "hashkv",
                UsedArguments = 0,
                Summary = "Shows the hash of each endpoint's key-value history",
                Description =
                    """
                    Without --rev, all members of a cluster are hashed at one revision, so equal data gives equal hashes
                    even while clients write. Learners are skipped, because they do not serve hashes.
                    """,
                SharedFlags = [Flag.Number("rev", "last revision to include in the hash (0 includes all)")],
                Run = HashKvAsync,
            },
        ],
    };

    /// <summary>Returns the endpoints that a command is about.</summary>
    /// <exception cref="CommandException">The list of members cannot be had.</exception>
    public static async Task<ClusterEndpoints> FindAsync(CtlSession session, bool skipsLearners = false)
    {
        if (!session.Flags.Bool(Cluster.Name))
        {
            return new ClusterEndpoints(session.Options.Endpoints);
        }

        await using EtcdClient client = await session.ConnectAsync(session.Options);
        MemberListResponse members = await session.TryAsync(
            client.Cluster.ListAsync(), explain: static e => $"failed to fetch endpoints from etcd cluster member list: {e}");
        foreach (Member member in members.Members.Where(static member => member.ClientURLs.Count == 0))
        {
            session.Warn($"Warning: skipping member {member.ID:x}, which has not been started.");
        }

        ClusterEndpoints all = ClusterEndpoints.Of(members.Members);
        Member[] skipped = [.. members.Members.Where(m => skipsLearners && m.IsLearner && m.ClientURLs.Count > 0)];
        foreach (Member learner in skipped)
        {
            session.Warn($"Warning: skipping member {learner.ID:x}, which is a learner.");
        }

        return all with { Urls = ClusterEndpoints.Of([.. members.Members.Except(skipped)]).Urls };
    }

    private static async Task<int> HealthAsync(CtlContext context, Invocation invocation)
    {
        await using CtlSession session = CtlSession.Prepare(context, invocation);
        ClusterEndpoints endpoints = await FindAsync(session);
        EndpointHealth[] results = await Task.WhenAll(endpoints.Urls.Select(endpoint => ProbeAsync(session.Options with { Endpoints = [endpoint] }, endpoint)));
        if (session.Printer.Format == OutputFormat.Table && results.FirstOrDefault(static r => r.IsHealthy) is { } healthy)
        {
            await using EtcdClient client = await session.ConnectAsync(session.Options with { Endpoints = [healthy.Endpoint] });
            await session.Release.AskAsync(client);
        }

        session.Print(new HealthAnswer(results, context.Error));
        return endpoints.Conclude(results.All(static r => r.Error.Length == 0)) == ExitCode.Success
            ? ExitCode.Success
            : throw new CommandException(ExitCode.Error, "unhealthy cluster");
    }

    private static async Task<EndpointHealth> ProbeAsync(EtcdClientOptions options, string endpoint)
    {
        string took = "";
        try
        {
            await using var client = new EtcdClient(options);
            await client.LogInAsync();
            long started = options.Clock.GetTimestamp();
            string error = await ReadAsync(client);
            took = GoDuration.Format(options.Clock.GetElapsedTime(started));
            error = error.Length == 0 ? await AlarmsAsync(client) : error;
            return new EndpointHealth(endpoint, error.Length == 0, took, error);
        }
        catch (RpcException e)
        {
            return new EndpointHealth(endpoint, false, took, ErrorText.Of(e));
        }
        catch (ArgumentException e)
        {
            return new EndpointHealth(endpoint, false, took, e.Message);
        }
    }

    /// <summary>Any linearizable read shows that the member reaches a quorum; one that is refused does so too.</summary>
    private static async Task<string> ReadAsync(EtcdClient client)
    {
        try
        {
            await client.Kv.GetAsync("health");
            return "";
        }
        catch (RpcException e)
        {
            return e.Code == RpcStatusCode.PermissionDenied ? "" : ErrorText.Of(e);
        }
    }

    private static async Task<string> AlarmsAsync(EtcdClient client)
    {
        try
        {
            AlarmResponse alarms = await client.Maintenance.AlarmsAsync();
            return alarms.Alarms.Count == 0 ? "" : "Active Alarm(s): " + string.Concat(alarms.Alarms.Select(static a => AlarmsAnswer.NameOf(a.Alarm) + " "));
        }
        catch (RpcException)
        {
            return "Unable to fetch the alarm list";
        }
    }

    private static async Task<int> StatusAsync(CtlContext context, Invocation invocation)
    {
        await using CtlSession session = CtlSession.Prepare(context, invocation);
        ClusterEndpoints endpoints = await FindAsync(session);
        (List<(string, StatusResponse)> found, string? error) =
            await AskEachAsync(session, endpoints, "status", async client =>
            {
                StatusResponse status = await client.Maintenance.StatusAsync();
                session.Release.Hear(status.Version);
                return status;
            });
        session.Print(new StatusAnswer(found));
        return endpoints.Conclude(error is null);
    }

    private static async Task<int> HashKvAsync(CtlContext context, Invocation invocation)
    {
        long revision = invocation.Flags.Int64("rev");
        await using CtlSession session = CtlSession.Prepare(context, invocation);
        ClusterEndpoints endpoints = await FindAsync(session, skipsLearners: true);
        (List<(string, HashKVResponse)> found, string? error) = endpoints.Urls.Count > 1
            ? await new CommonRevisionHashes(session).ReadAsync(endpoints.Urls, revision)
            : await AskEachAsync(session, endpoints, "hash", async client =>
            {
                HashKVResponse hash = await client.Maintenance.HashKvAsync(revision);
                if (session.Printer.Format != OutputFormat.Json)
                {
                    await session.Release.AskAsync(client);
                }

                return hash;
            });
        session.Print(new HashKvAnswer(found));
        return error is null ? endpoints.Conclude(true) : throw new CommandException(ExitCode.Error, error);
    }

    private static async Task<(List<(string Endpoint, T Response)> Found, string? Error)> AskEachAsync<T>(
        CtlSession session, ClusterEndpoints endpoints, string what, Func<EtcdClient, Task<T>> ask)
    {
        string? error = null;
        var found = new List<(string, T)>();
        foreach (string endpoint in endpoints.Urls)
        {
            await using EtcdClient client = await session.ConnectAsync(session.Options with { Endpoints = [endpoint] });
            try
            {
                found.Add((endpoint, await ask(client)));
            }
            catch (RpcException e)
            {
                error = ErrorText.Of(e);
                session.Warn($"Failed to get the {what} of endpoint {endpoint} ({error})");
            }
        }

        return (found, error);
    }
}
