using Netcd.Server.Metrics;
using Netcd.Telemetry.Logging;

namespace Netcd.Server.Startup.Parts;

/// <summary>Divides the process's file descriptors, so that connections never take those that files need.</summary>
/// <param name="Limit">The limit of open files.</param>
/// <param name="Clients">The most connections to the client ports.</param>
/// <param name="Peers">The most connections to the peer ports, which serve clients too.</param>
internal sealed record DescriptorBudget(long Limit, long Clients, long Peers)
{
    /// <summary>The number of connections beyond each limit that are served briefly, for probes and doctor.</summary>
    public const int Visitors = 16;

    private const long Files = 100;

    /// <summary>A few Kubernetes API servers need this many connections, one for each resource type.</summary>
    private const long FewClients = 3000;

    /// <summary>Returns the budget of this process, or null if its limit is not known.</summary>
    public static DescriptorBudget? OfProcess()
    {
        long limit = (long)Math.Min(ProcFiles.FileLimit(), int.MaxValue);
        long peers = Math.Clamp(limit / 16, 48, 16_384);

        // The member opens about as many connections to its peers as they open to it.
        long reserve = (long)ProcFiles.OpenFiles() + Files + (2 * peers) + (2 * Visitors);
        return limit == 0 ? null : new(limit, Math.Max(limit - reserve, limit / 16), peers);
    }

    /// <summary>Logs how many connections the limit allows, as a warning if they are few.</summary>
    public void Report(ILog log)
    {
        LogField[] fields = [("open-files-limit", Limit), ("max-client-connections", Clients)];
        if (Clients < FewClients)
        {
            log.Warn(
                "the limit of open files allows few client connections; raise it (LimitNOFILE, ulimit -n)", fields);
        }
        else
        {
            log.Info("the limit of open files sets the number of client connections", fields);
        }
    }
}
