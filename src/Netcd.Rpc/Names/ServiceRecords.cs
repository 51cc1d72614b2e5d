using System.Net;

namespace Netcd.Rpc.Names;

/// <summary>Looks up SRV records, which .NET's own resolver cannot. A server that does not answer or cannot tell is followed by the next one.</summary>
internal static class ServiceRecords
{
    private const byte ServiceType = 33;

    /// <summary>Targets as <c>host:port</c>, best priority first; none when the name does not exist.</summary>
    /// <exception cref="IOException">No name server gives an answer that makes sense.</exception>
    public static IReadOnlyList<string> Find(string service, string domain) => Targets(FindRecords(service, domain));

    /// <summary>Records with priority and weight, best priority first; none when the name does not exist.</summary>
    /// <exception cref="IOException">No name server gives an answer that makes sense.</exception>
    public static IReadOnlyList<ServiceRecord> FindRecords(string service, string domain) =>
        FindRecords(service, domain, ResolverSettings.OfMachine());

    /// <summary>The same, from given name servers.</summary>
    /// <exception cref="IOException">No name server gives an answer that makes sense.</exception>
    public static IReadOnlyList<string> Find(string service, string domain, IEnumerable<IPEndPoint> servers) =>
        Targets(FindRecords(service, domain, ResolverSettings.For(servers)));

    /// <summary>The same, with given patience.</summary>
    /// <exception cref="IOException">No name server gives an answer that makes sense.</exception>
    internal static IReadOnlyList<ServiceRecord> FindRecords(string service, string domain, ResolverSettings settings) =>
        Read(DnsQuery.Send($"_{service}._tcp.{domain}", ServiceType, settings));

    /// <summary>Reads the records of an answer.</summary>
    /// <exception cref="IOException">It makes no sense.</exception>
    internal static IReadOnlyList<ServiceRecord> Read(byte[] answer)
    {
        List<ServiceRecord> found = DnsQuery.Records(answer, ServiceType, offset =>
        {
            int name = offset + 6;
            string target = $"{DnsQuery.Name(answer, ref name)}:{DnsQuery.Number(answer, offset + 4)}";
            return new ServiceRecord(target, DnsQuery.Number(answer, offset), DnsQuery.Number(answer, offset + 2));
        });

        // The root as target says that the service is not offered here (RFC 2782).
        found.RemoveAll(static r => r.Target.StartsWith(':'));
        return [.. found.OrderBy(static r => r.Priority).ThenByDescending(static r => r.Weight)];
    }

    private static string[] Targets(IReadOnlyList<ServiceRecord> records) => [.. records.Select(static r => r.Target)];
}
