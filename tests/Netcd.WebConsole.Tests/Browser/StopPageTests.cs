using Netcd.Server.Hosting;
using Netcd.Storage.Disk.Local;
using Netcd.Telemetry.Logging;
using Netcd.Telemetry.Metrics;
using Netcd.TestSupport;
using static Microsoft.Playwright.Assertions;

namespace Netcd.WebConsole.Tests.Browser;

[Collection(BrowserCollection.Name)]
[Trait("Category", "Processes")]
public sealed class StopPageTests(Chromium browser)
{
    private const string AnyPort = "http://127.0.0.1:0";

    [ExtendedFact]
    public async Task A_member_that_stops_does_not_wait_for_an_open_live_view()
    {
        using var directory = new TempFolder();
        EtcdUrl[] urls = [new("http", "127.0.0.1:0", "", AnyPort)];
        var options = new EtcdOptions
        {
            DataDir = directory.Path,
            Urls = new() { ListenPeer = urls, ListenClient = urls, AdvertisePeer = urls, AdvertiseClient = urls },
            Cluster = new() { InitialCluster = "default=" + AnyPort },
        };
        EtcdServer server =
            await EtcdServer.OpenAsync(options, new LocalDisk(), NullLog.Instance, new MetricRegistry(), default);
        await server.StartAsync(default);
        string url = $"http://{server.ClientListeners.First().BoundEndPoint}";
        await using ConsolePage console = await browser.OpenAsync(url);
        await console.GoAsync("/live");
        await Expect(console.Text("Waiting for the next change")).ToBeVisibleAsync();

        await Soon.Async(server.StopAsync(drain: TimeSpan.FromHours(1), static () => Task.CompletedTask).AsTask());
    }
}
