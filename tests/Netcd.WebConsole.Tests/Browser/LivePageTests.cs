using System.Diagnostics;
using Microsoft.Playwright;
using Netcd.Client;
using Netcd.Client.Concurrency;
using Netcd.Testing;
using Netcd.TestSupport;
using static Microsoft.Playwright.Assertions;

namespace Netcd.WebConsole.Tests.Browser;

[Collection(BrowserCollection.Name)]
[Trait("Category", "Processes")]
public sealed class LivePageTests(Chromium browser)
{
    [ExtendedFact]
    public async Task Changes_below_a_prefix_appear_as_they_happen()
    {
        await using InMemoryEtcd etcd = await InMemoryEtcd.StartAsync(options: new InMemoryEtcdOptions { OpenPorts = true });
        await using EtcdClient client = etcd.CreateClient();
        await using ConsolePage console = await browser.OpenAsync(etcd.Members[0].Url!);
        Task<IResponse> watching = console.Page.WaitForResponseAsync(static r => r.Url.Contains("/api/watch", StringComparison.Ordinal));
        await console.GoAsync("/live?prefix=orders/");
        await watching;
        await client.PutAsync("customers/1", "not this one");
        await client.PutAsync("orders/1", "new");
        await client.PutAsync("orders/1", "paid");
        await Expect(console.Text("orders/1")).ToHaveCountAsync(2);
        await Expect(console.Text("customers/1")).ToHaveCountAsync(0);

        await console.Text("orders/1").First.ClickAsync();
        await Expect(console.Page.Locator(".diff .old")).ToContainTextAsync("new");
        await Expect(console.Page.Locator(".diff .new")).ToContainTextAsync("paid");
    }

    [ExtendedFact]
    public async Task Changes_wait_for_a_page_that_rests_before_the_first_one()
    {
        await using InMemoryEtcd etcd = await InMemoryEtcd.StartAsync(options: new() { OpenPorts = true });
        await using EtcdClient client = etcd.CreateClient(new() { RequestTimeout = null });
        await using ConsolePage console = await browser.OpenAsync(etcd.Members[0].Url!);
        (string Prefix, Func<Task> Pause, Func<Task> Resume)[] rests =
        [
            ("paused/", () => console.Button("Pause").ClickAsync(), () => console.Button("Resume").ClickAsync()),
            ("hidden/", () => ShowAsync("hidden"), () => ShowAsync("visible")),
            ("cut/", CutAsync, () => console.Page.UnrouteAllAsync()),
        ];
        foreach ((string prefix, Func<Task> rest, Func<Task> resume) in rests)
        {
            await console.GoAsync("/live?prefix=" + prefix);
            await Expect(console.Text("Waiting for the next change")).ToBeVisibleAsync();
            await rest();
            await client.PutAsync(prefix + "1", "v");
            await resume();
            await Expect(console.Text(prefix + "1")).ToBeVisibleAsync();
        }

        // The stream resumes at the last revision that it has seen, which must not show twice.
        await console.Button("Pause").ClickAsync();
        await client.PutAsync("cut/2", "v");
        await console.Button("Resume").ClickAsync();
        await Expect(console.Page.Locator(".events .name")).ToHaveTextAsync(["cut/2", "cut/1"]);

        Task ShowAsync(string state) => console.Page.EvaluateAsync(
            """
            (value) => {
              Object.defineProperty(document, 'visibilityState', { value, configurable: true });
              document.dispatchEvent(new Event('visibilitychange'));
              return new Promise((done) => requestAnimationFrame(() => requestAnimationFrame(done)));
            }
            """,
            state);

        async Task CutAsync()
        {
            await console.Page.RouteAsync("**/api/watch*", static route => route.AbortAsync());
            await etcd.Members[0].KillAsync();
            await etcd.Members[0].RestartAsync();
            await client.GetAsync("k");
        }
    }

    [ExtendedFact]
    public async Task The_time_that_a_lock_is_held_leaves_out_the_wait_for_it()
    {
        await using InMemoryEtcd etcd = await InMemoryEtcd.StartAsync(options: new() { OpenPorts = true });
        await using EtcdClient client = etcd.CreateClient(new() { RequestTimeout = null });
        HeldLock first = await client.LockAsync("job");
        Task<HeldLock> waiting = client.LockAsync("job");
        await using ConsolePage console = await browser.OpenAsync(etcd.Members[0].Url!);
        await console.GoAsync("/live/locks");
        ILocator heldFor = console.Page.Locator("td[data-title='Held for']");
        await console.PollUntilAsync(heldFor.Filter(new() { HasTextRegex = new(@"^([5-9]|\d\d) s") }));

        var sinceRelease = Stopwatch.StartNew();
        await first.DisposeAsync();
        await using HeldLock second = await waiting;
        await console.PollUntilAsync(console.Text($"{second.Key}".Split('/')[1]));

        // A member records the time of a revision to about a second.
        int seconds = int.Parse((await heldFor.InnerTextAsync()).Split(' ')[0]);
        Assert.InRange(seconds, 0, sinceRelease.Elapsed.TotalSeconds + 2);
    }

    [ExtendedFact]
    public async Task Kubernetes_objects_are_decoded_in_changes_and_history()
    {
        await using InMemoryEtcd etcd = await InMemoryEtcd.StartAsync(options: new() { OpenPorts = true });
        await using EtcdClient client = etcd.CreateClient();
        await using ConsolePage console = await browser.OpenAsync(etcd.Members[0].Url!);
        Task<IResponse> watching = console.Page.WaitForResponseAsync(static r => r.Url.Contains("/api/watch"));
        await console.GoAsync("/live");
        await watching;
        byte[] pod = KubernetesTests.Pod();
        await client.PutAsync("/registry/pods/web", pod);
        pod[pod.AsSpan().IndexOf("node-a"u8) + 5] = (byte)'b';
        await client.PutAsync("/registry/pods/web", pod);

        await Expect(console.Text("Pod (v1)")).ToHaveCountAsync(2);
        await console.Text("Pod (v1)").First.ClickAsync();
        await Expect(console.Page.Locator(".diff .new")).ToContainTextAsync("nodeName: node-b");
        await console.GoAsync("/history?key=/registry/pods/web");
        await Expect(console.Page.Locator(".diff .old")).ToContainTextAsync("nodeName: node-a");
    }

    [ExtendedFact]
    public async Task A_full_database_is_explained_once_and_links_to_the_largest_prefixes()
    {
        await using InMemoryEtcd etcd =
            await InMemoryEtcd.StartAsync(options: new() { OpenPorts = true, QuotaBytes = 200_000 });
        await using EtcdClient client = etcd.CreateClient();
        await client.PutAsync("large/1", new string('x', 150_000));
        await Assert.ThrowsAsync<EtcdException>(() => client.PutAsync("large/2", new string('x', 250_000)));
        await using ConsolePage console = await browser.OpenAsync(etcd.Members[0].Url!);
        await console.GoAsync("");

        await Expect(console.Text("the whole cluster rejects writes")).ToHaveCountAsync(1);
        await Expect(console.Text("alarm:NOSPACE")).ToHaveCountAsync(0);
        await console.Page.GetByRole(AriaRole.Link, new() { Name = "what uses the space" }).ClickAsync();
        await Expect(console.Page.GetByRole(AriaRole.Link, new() { Name = "large/1" })).ToBeVisibleAsync();
    }

    [ExtendedFact]
    public async Task Leases_and_large_prefixes_are_listed()
    {
        await using InMemoryEtcd etcd = await InMemoryEtcd.StartAsync(options: new InMemoryEtcdOptions { OpenPorts = true });
        await using EtcdClient client = etcd.CreateClient();
        await client.PutAsync("large/1", new string('x', 100_000));
        await client.Leases.GrantAsync(600);
        await using ConsolePage console = await browser.OpenAsync(etcd.Members[0].Url!);
        await console.GoAsync("/live/leases");
        await Expect(console.Text("1 lease")).ToBeVisibleAsync();
        await console.Page.GetByRole(AriaRole.Link, new() { Name = "Largest prefixes" }).ClickAsync();
        await Expect(console.Page.GetByRole(AriaRole.Link, new() { Name = "large/" })).ToBeVisibleAsync();
    }
}
