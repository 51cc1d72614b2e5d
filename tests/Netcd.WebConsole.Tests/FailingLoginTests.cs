using Microsoft.Extensions.Time.Testing;
using Netcd.Client;
using Netcd.Diagnosis.Answers;
using Netcd.Diagnosis.Checks;
using Netcd.Diagnosis.Risks;
using Netcd.Diagnosis.Sampling;
using Netcd.Testing;
using static Netcd.WebConsole.Tests.VerdictTests;

namespace Netcd.WebConsole.Tests;

/// <summary>An application that still uses an old password.</summary>
public sealed class FailingLoginTests
{
    [Fact]
    public async Task A_user_is_named_while_its_logins_keep_failing()
    {
        var clock = new FakeTimeProvider(DateTimeOffset.UtcNow);
        await using InMemoryEtcd etcd = await InMemoryEtcd.StartAsync(1, clock, new() { RootPassword = "secret" });
        await using EtcdClient root = etcd.CreateClient();
        await using EtcdClient app = etcd.CreateClient(new() { User = "patroni", Password = "old" });
        await root.Auth.AddUserAsync("patroni", "new");

        await FailAsync(times: 2);
        Assert.Equal("healthy", (await DiagnoseAsync()).State);

        await FailAsync(times: 3);
        OverviewAnswer overview = await DiagnoseAsync();
        Assert.Equal("degraded", overview.State);
        Assert.Contains("user patroni", overview.Risks[0].Title);

        clock.Advance(TimeSpan.FromMinutes(3));
        Assert.Equal("healthy", (await DiagnoseAsync()).State);

        async Task FailAsync(int times)
        {
            for (int i = 0; i < times; i++)
            {
                Exception? refusal = await Record.ExceptionAsync(() => app.GetAsync("k"));
                Assert.Contains("authentication failed", refusal?.Message);
                clock.Advance(TimeSpan.FromSeconds(10));
            }
        }

        async Task<OverviewAnswer> DiagnoseAsync()
        {
            ClusterSample sample = Sample([Member(0, true)]);
            return Overview.Of(sample, 0, await new ClusterChecks(root).RunAsync(sample, sample));
        }
    }
}
