using Netcd.Client;
using Netcd.CommandLine.Commands;
using Netcd.Primitives;
using Netcd.Primitives.GoText;
using Netcd.Protocol.Rpc;
using Netcd.Restoring;
using Netcd.Rpc;

namespace Netcd.Etcdctl.Commands;

/// <summary>Warns that Kubernetes will delete restored objects again, and names the values that would stay.</summary>
internal sealed class TerminatingWarning(ToolContext context, EtcdClient client, SuggestedCommands commands)
{
    private const int MaxListed = 5;
    private const int MaxVersions = 100;

    public async Task PrintAsync(IEnumerable<Tombstone> keys)
    {
        Tombstone[] marked = [.. keys.Where(static key => key.IsTerminating)];
        foreach (Tombstone gone in marked.Take(MaxListed))
        {
            string remedy = await FindUnmarkedAsync(gone) is { } revision
                ? $"Restore its earlier value, before any objects in it:\n  {commands.Complete("etcdctl get")} "
                    + $"-w json --rev {revision} {ShellText.Positional(gone.Key.Span)} | "
                    + commands.Complete("etcdctl import --overwrite -")
                : "When it is gone, create it with kubectl, and then restore only the objects in it.";
            if (gone.Key.Span.StartsWith("/registry/namespaces/"u8))
            {
                remedy = $"To restore it with all its objects, use --k8s-namespace instead. {remedy}";
            }

            context.Warn(
                $"Warning: the last value of {GoQuote.Quote(gone.Key.Span)} is Terminating, so Kubernetes will delete "
                + $"it again. {remedy}");
        }

        if (marked.Length > MaxListed)
        {
            context.Warn($"Warning: {marked.Length} of the objects are Terminating.");
        }
    }

    /// <summary>Returns the last revision before the deletion began, or null if it cannot be found.</summary>
    private async Task<long?> FindUnmarkedAsync(Tombstone gone)
    {
        var read = new RangeRequest { Key = gone.Key, Revision = gone.Revision - 1 };
        try
        {
            for (int i = 0; i < MaxVersions && (await client.Kv.GetAsync(read)).Kvs is [var pair]; i++)
            {
                if (!KubernetesDeletion.IsPending(pair))
                {
                    return read.Revision;
                }

                read.Revision = pair.ModRevision - 1;
            }

            return null;
        }
        catch (RpcException e) when (e.Code == RpcStatusCode.OutOfRange)
        {
            return null;
        }
    }
}
