using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Flags;
using Netcd.Rpc.Names;

namespace Netcd.Etcdctl.Session;

/// <summary>The endpoints that flags name: by DNS, or one by one.</summary>
internal static class EndpointList
{
    /// <summary>Endpoints of <c>--discovery-srv</c>, else of <c>--endpoints</c>.</summary>
    /// <exception cref="CommandException">There is none.</exception>
    public static IReadOnlyList<string> From(CtlContext context, FlagValues flags)
    {
        string domain = flags.Text(GlobalFlags.DiscoverySrv);
        IReadOnlyList<string> found = domain.Length > 0 ? Discover(context, flags, domain) : [];
        found = found.Count > 0 ? found : flags.List(GlobalFlags.Endpoints);
        return found.Count > 0 ? found : throw new CommandException(ExitCode.BadConnection, "etcdclient: no available endpoints");
    }

    /// <summary>Endpoints out of the SRV records of a domain.</summary>
    /// <exception cref="CommandException">DNS has none.</exception>
    public static List<string> Discover(CtlContext context, FlagValues flags, string domain)
    {
        string suffix = flags.Text(GlobalFlags.DiscoverySrvName);
        try
        {
            List<string> endpoints = ServiceRecords.FindClientUrls(domain, suffix, ServiceRecords.FindRecords)
                .ConvertAll(static found => found.Url);
            if (flags.Bool(GlobalFlags.InsecureDiscovery))
            {
                return endpoints;
            }

            foreach (string insecure in endpoints.Where(static e => e.StartsWith("http://", StringComparison.Ordinal)))
            {
                context.Warn($"ignoring discovered insecure endpoint \"{insecure}\"");
            }

            return endpoints.FindAll(static e => !e.StartsWith("http://", StringComparison.Ordinal));
        }
        catch (IOException e)
        {
            throw new CommandException(ExitCode.Error, e.Message);
        }
    }
}
