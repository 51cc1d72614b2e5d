using Google.Protobuf;
using Netcd.Client;
using Netcd.Processes;
using Netcd.Protocol.Rpc;
using Netcd.Testing;
using Netcd.TestSupport;
using static Microsoft.Playwright.Assertions;

namespace Netcd.WebConsole.Tests.Browser;

/// <summary>The page reports a fault of the cluster for as long as it lasts.</summary>
[Collection(BrowserCollection.Name)]
[Trait("Category", "Processes")]
public sealed class FaultPageTests(Chromium browser) : IAsyncLifetime
{
    private InMemoryEtcd _etcd = null!;
    private EtcdClient _client = null!;

    public async Task InitializeAsync()
    {
        _etcd = await InMemoryEtcd.StartAsync(3, options: new() { OpenPorts = true });
        _client = _etcd.Members[2].CreateClient(new() { RequestTimeout = null });
        await _client.PutAsync("greeting", "hello");
    }

    public async Task DisposeAsync()
    {
        await _client.DisposeAsync();
        await _etcd.DisposeAsync();
    }

    [ExtendedFact]
    public async Task A_CORRUPT_alarm_says_that_writes_have_stopped()
    {
        var alarm = new AlarmRequest
        {
            Action = AlarmRequest.Types.AlarmAction.Activate,
            Alarm = AlarmType.Corrupt,
            MemberID = (await _client.Maintenance.StatusAsync()).Header.MemberId,
        };
        await _client.Raw.CallAsync("/etcdserverpb.Maintenance/Alarm", alarm.ToByteArray());
        await Assert.ThrowsAsync<EtcdException>(() => _client.WithTimeout(TimeSpan.FromSeconds(5)).PutAsync("k", "v"));

        await using ConsolePage console = await OpenAsync("");

        await Expect(console.Headline).ToContainTextAsync("Writes have stopped");
        await Expect(console.Page.Locator("tbody.faulty")).ToContainTextAsync("m3");
    }

    [ExtendedFact]
    public async Task The_tree_and_the_search_label_local_data_until_the_cluster_recovers()
    {
        await Task.WhenAll(_etcd.Members[1].KillAsync(), _etcd.Members[2].KillAsync());
        await using ConsolePage tree = await OpenAsync("/keys"), search = await OpenAsync("/keys?q=greet");
        await Expect(tree.Text("Local data.")).ToBeVisibleAsync();
        await Expect(search.Page.Locator(".found")).ToContainTextAsync("Local data.");

        await _etcd.Members[1].RestartAsync();

        await Task.WhenAll(
            tree.PollUntilAsync(tree.Text("Local data."), isShown: false),
            search.PollUntilAsync(search.Text("Local data."), isShown: false));
    }

    [ExtendedFact]
    public async Task The_header_reports_a_lost_quorum_at_the_next_poll()
    {
        await using ConsolePage console = await browser.OpenAsync(_etcd.Members[0].Url!);
        DateTime start = DateTime.Now;
        await console.Page.Clock.SetFixedTimeAsync(start);
        await console.GoAsync("/keys");
        await Expect(console.Page.Locator(".pulse")).ToHaveTextAsync("healthy");

        await Task.WhenAll(_etcd.Members[1].KillAsync(), _etcd.Members[2].KillAsync());
        await Poll.UntilAsync("the member to notice", TimeSpan.FromSeconds(60), async () =>
            (await (await console.Page.APIRequest.GetAsync("/console/api/overview")).TextAsync())
            .Contains("Quorum lost"));
        await console.Page.Clock.SetFixedTimeAsync(start.AddSeconds(5));

        await Expect(console.Page.Locator(".pulse")).ToHaveTextAsync("down");
    }

    private async Task<ConsolePage> OpenAsync(string view)
    {
        ConsolePage console = await browser.OpenAsync(_etcd.Members[0].Url!);
        await console.GoAsync(view);
        return console;
    }
}
