namespace Netcd.Rpc.Names;

/// <summary>Looks up SRV records, which .NET's own resolver cannot.</summary>
internal static class ServiceRecords
{
    private const byte ServiceType = 33;

    /// <summary>Targets as <c>host:port</c>, best priority first; none when the name does not exist.</summary>
    /// <exception cref="IOException">No name server gives an answer that makes sense.</exception>
    public static IReadOnlyList<string> Find(string service, string domain) =>
        [.. FindRecords(service, domain).Select(static r => r.Target)];

    /// <summary>Records with priority and weight, best priority first; none when the name does not exist.</summary>
    /// <exception cref="IOException">No name server gives an answer that makes sense.</exception>
    public static IReadOnlyList<ServiceRecord> FindRecords(string service, string domain) =>
        SystemResolver.Search($"_{service}._tcp.{domain}", ServiceType) is { } answer ? Read(answer) : [];

    /// <summary>Returns a cluster's client URLs, those with TLS first. One of the two services is enough.</summary>
    /// <param name="domain">The domain.</param>
    /// <param name="name">The suffix of the service names, or an empty string.</param>
    /// <param name="find">Looks up the records of a service in a domain.</param>
    /// <exception cref="IOException">Neither service has a record.</exception>
    public static List<(string Url, ServiceRecord Record)> FindClientUrls(
        string domain, string name, Func<string, string, IReadOnlyList<ServiceRecord>> find)
    {
        var found = new List<(string, ServiceRecord)>();
        var problems = new List<string>();
        foreach (string scheme in (string[])["https", "http"])
        {
            string service = (scheme == "https" ? "etcd-client-ssl" : "etcd-client") + (name == "" ? "" : "-" + name);
            string problem = "no such host";
            try
            {
                found.AddRange(find(service, domain).Select(record => ($"{scheme}://{record.Target}", record)));
            }
            catch (IOException e)
            {
                problem = e.Message;
            }

            problems.Add($"lookup _{service}._tcp.{domain}: {problem}");
        }

        return found.Count > 0 ? found : throw new IOException($"dns lookup errors: {problems[0]} and {problems[1]}");
    }

    /// <summary>Reads the records of an answer.</summary>
    /// <exception cref="IOException">It makes no sense.</exception>
    internal static IReadOnlyList<ServiceRecord> Read(byte[] answer)
    {
        List<ServiceRecord> found = DnsResponse.Records(answer, ServiceType, offset =>
        {
            int name = offset + 6;
            string target = $"{DnsResponse.Name(answer, ref name)}:{DnsResponse.Number(answer, offset + 4)}";
            return new ServiceRecord(
                target, DnsResponse.Number(answer, offset), DnsResponse.Number(answer, offset + 2));
        });

        // The root as target says that the service is not offered here (RFC 2782).
        found.RemoveAll(static r => r.Target.StartsWith(':'));
        return [.. found.OrderBy(static r => r.Priority).ThenByDescending(static r => r.Weight)];
    }
}
