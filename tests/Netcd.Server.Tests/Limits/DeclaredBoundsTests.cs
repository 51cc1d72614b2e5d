using System.Text.RegularExpressions;
using Netcd.Core.Membership;
using Netcd.Server.Gateway;
using Netcd.Server.Tests.Support;
using Netcd.TestSupport;

namespace Netcd.Server.Tests.Limits;

public sealed class DeclaredBoundsTests
{
    private const string Page = "src/Netcd.Server/Limits/bounds.md";

    [Fact]
    public async Task Every_rpc_and_http_route_declares_how_its_memory_and_cpu_time_are_bounded()
    {
        await using RunningServer server = await RunningServer.StartAsync(
            EtcdRelease.Parse("3.5")!, options => options with
            {
                V2 = options.V2 with { Enable = true, EnableV1 = true, ServesDiscovery = true },
                Classic = options.Classic with { IsTraced = true },
                Http = options.Http with { EnableConsole = true, EnableGateway = true },
                Monitoring = options.Monitoring with { EnablePprof = true },
            });
        var tables = new ServerTables(server);
        HashSet<string> served =
            [.. tables.Routes, .. tables.Methods.Select(method => $"{method.Service.Split('.')[^1]}.{method.Name}")];

        string[][] rows = [.. File.ReadLines(Path.Combine(ReferencePage.Root, Page))
            .Where(line => line.StartsWith("| `")).Select(line => line.Trim('|').Split('|'))];
        string[] declared =
            [.. rows.SelectMany(row => Regex.Matches(row[0], "`(.+?)`").Select(m => m.Groups[1].Value))];

        Assert.All(rows, row => Assert.Equal(3, row.Count(cell => cell.Trim().Length > 0)));
        Assert.True(served.IsSubsetOf(declared), $"Add to {Page}: {string.Join(' ', served.Except(declared))}");
        Assert.Empty(declared.Except(served));
    }

    /// <summary>A read has no timeout in these queues, so only its caller's departure can end it early.</summary>
    [Fact]
    public void Every_json_call_that_waits_for_a_processor_or_memory_ends_when_its_client_leaves()
    {
        string queued = string.Concat(File.ReadLines(Path.Combine(ReferencePage.Root, Page))
            .Where(line => Regex.IsMatch(line, "`(cpu|responses|logins|hashes)`|As a range")));
        GatewayRoute[] routes = [.. GatewayRoutes.All.Values
            .Where(route => queued.Contains($"`{route.Method.Split('.')[1].Replace('/', '.')}`"))];

        Assert.NotEmpty(routes);
        Assert.All(routes, route => Assert.True(route.MayQueue || route.Waits, route.Method));
    }
}
