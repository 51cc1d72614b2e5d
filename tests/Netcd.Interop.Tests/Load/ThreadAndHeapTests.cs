using System.Globalization;
using Netcd.Client;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Load;

/// <summary>Checks what only the <c>etcd</c> program has: socket threads that run handlers, and its own heap.</summary>
public sealed class ThreadAndHeapTests
{
    // The server inherits the check of disk waits, and ends if a socket thread touches a page that may be uncached.
    [LinuxFact]
    public async Task Stored_values_of_all_sizes_are_read_away_from_socket_threads()
    {
        await using EtcdProcess server = await EtcdProcess.StartAsync(NetcdServer.Path);
        await using var client = new EtcdClient(server.Endpoint);
        int[] sizes = [10, 10_000, 100_000, 1_400_000];
        foreach (int size in sizes)
        {
            await client.PutAsync($"k{size}", new string('x', size));
        }

        await server.TerminateAsync();
        await server.RestartAsync();

        foreach (int size in sizes)
        {
            CommandResult read = server.Ctl(NetcdServer.Tools, "get", $"k{size}", "--print-value-only");
            Assert.Equal(size + 1, read.StdoutText.Length);
        }
    }

    // The runtime does not document these names, so a new version could drop them without notice.
    [ExtendedFact]
    public async Task The_documented_variables_enlarge_the_young_generation()
    {
        var variables = new Dictionary<string, string>
        {
            ["DOTNET_GCgen0size"] = "5000000",
            ["DOTNET_GCGen0MaxBudget"] = "5000000",
        };
        await using EtcdProcess server =
            await EtcdProcess.StartAsync(NetcdServer.Path, new EtcdOptions { Environment = variables });
        await using var client = new EtcdClient(server.Endpoint);
        string value = new('x', 60_000);
        for (int i = 0; i < 2000; i++)
        {
            await client.PutAsync("key", value);
        }

        using var http = new HttpClient();
        string[] page = (await http.GetStringAsync(server.ClientUrl + "/metrics")).Split('\n');
        double Metric(string name) => double.Parse(
            page.Single(line => line.StartsWith(name + " ", StringComparison.Ordinal))[name.Length..],
            CultureInfo.InvariantCulture);

        double perCollection = Metric("go_memstats_alloc_bytes_total") / (Metric("go_gc_duration_seconds_count") + 1);
        Assert.InRange(perCollection, 24 << 20, double.MaxValue);
    }
}
