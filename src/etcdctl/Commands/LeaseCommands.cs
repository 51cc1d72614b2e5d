using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.CommandLine.Output;
using Netcd.Etcdctl.Answers;
using Netcd.Etcdctl.Session;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;
using Netcd.Primitives.GoText;

namespace Netcd.Etcdctl.Commands;

/// <summary>lease.</summary>
internal static class LeaseCommands
{
    /// <summary>The group.</summary>
    public static Command<CtlContext> Lease { get; } = new()
    {
        Usage = "lease <subcommand>",
        Summary = "Manages leases",
        Commands =
        [
            new() { Usage = "grant <ttl>", Summary = "Creates a lease with a TTL in seconds", Run = GrantAsync },
            new() { Usage = "revoke <leaseID>", Summary = "Revokes a lease and deletes its keys", Run = RevokeAsync },
            new()
            {
                Usage = "timetolive <leaseID> [options]",
                Summary = "Shows the remaining TTL of a lease",
                Flags = [Flag.Switch("keys", "list the keys attached to the lease")],
                Run = TimeToLiveAsync,
            },
            new()
            {
                Usage = "list",
                UsedArguments = 0,
                Summary = "Lists all leases",
                Run = ListAsync,
            },
            new()
            {
                Usage = "keep-alive [options] <leaseID>",
                Summary = "Keeps a lease alive by renewing it until interrupted",
                Flags = [Flag.Switch("once", "renew the lease once and exit")],
                Run = KeepAliveAsync,
            },
        ],
    };

    private static async Task<int> GrantAsync(CtlContext context, Invocation invocation)
    {
        string text = Only(invocation, "lease grant command needs TTL argument");
        if (!GoInteger.TryParse(text, 10, out long ttl, out string problem))
        {
            throw CommandException.BadArguments($"bad TTL ({problem})");
        }

        await using CtlSession session = await CtlSession.OpenAsync(context, invocation);
        return await session.PrintAsync(session.Client.Leases.GrantAsync(ttl), LeaseAnswer.Granted, explain: static e => $"failed to grant lease ({e})");
    }

    private static async Task<int> RevokeAsync(CtlContext context, Invocation invocation)
    {
        long id = IdArgument.Lease(Only(invocation, "lease revoke command needs 1 argument"));
        await using CtlSession session = await CtlSession.OpenAsync(context, invocation);
        return await session.PrintAsync(
            session.Client.Leases.RevokeAsync(id), r => new LeaseRevokedAnswer(id, r), explain: static e => $"failed to revoke lease ({e})");
    }

    private static async Task<int> TimeToLiveAsync(CtlContext context, Invocation invocation)
    {
        string text = Only(invocation, "lease timetolive command needs lease ID as argument");
        bool keys = invocation.Flags.Bool("keys");
        await using CtlSession session = await CtlSession.OpenAsync(context, invocation);
        return await session.PrintAsync(
            session.Client.Leases.TimeToLiveAsync(IdArgument.Lease(text), keys), r => new LeaseTimeToLiveAnswer(r, keys), ExitCode.BadConnection);
    }

    private static async Task<int> ListAsync(CtlContext context, Invocation invocation)
    {
        await using CtlSession session = await CtlSession.OpenAsync(context, invocation);
        return await session.PrintAsync(session.Client.Leases.ListAsync(), static r => new LeasesAnswer(r), ExitCode.BadConnection);
    }

    private static async Task<int> KeepAliveAsync(CtlContext context, Invocation invocation)
    {
        long id = IdArgument.Lease(Only(invocation, "lease keep-alive command needs lease ID as argument"));
        await using CtlSession session = await CtlSession.OpenAsync(context, invocation);
        try
        {
            Task renewals =
                invocation.Flags.Bool("once") ? RenewOnceAsync(session, id) : RenewAsync(context, session, id);
            await session.Outages.DuringAsync(renewals, session.Client);
            return ExitCode.Success;
        }
        catch (RpcException e)
        {
            throw new CommandException(ExitCode.BadConnection, ErrorText.Of(e));
        }
        catch (OperationCanceledException)
        {
            throw new CommandException(ExitCode.BadConnection, "context deadline exceeded");
        }
    }

    /// <summary>Waits for the cluster as etcd's etcdctl does, unless the user has set a timeout.</summary>
    private static async Task RenewOnceAsync(CtlSession session, long id)
    {
        using var limit = new CancellationTokenSource(session.ExplicitTimeout, session.Options.Clock);
        LeaseKeepAliveResponse renewed = await session.Client.Leases.KeepAliveOnceAsync(id, limit.Token);
        if (renewed.TTL <= 0)
        {
            throw new CommandException(ExitCode.BadConnection, "etcdserver: requested lease not found");
        }

        await session.PrintAsync(LeaseAnswer.Renewed(renewed));
    }

    private static async Task RenewAsync(CtlContext context, CtlSession session, long id)
    {
        await foreach (LeaseKeepAliveResponse renewed in session.Client.Leases.KeepAliveAsync(id))
        {
            await session.PrintAsync(LeaseAnswer.Renewed(renewed));
        }

        if (session.Printer.Format == OutputFormat.Simple)
        {
            context.Out.Line($"lease {id:x16} expired or revoked.");
        }
    }

    private static string Only(Invocation invocation, string problem) =>
        invocation.Arguments.Count == 1 ? invocation.Arguments[0] : throw CommandException.BadArguments(problem);
}
