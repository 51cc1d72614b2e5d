using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Netcd.Client.Concurrency;
using Netcd.Extensions.Tests.Support;
using Netcd.TestSupport;

namespace Netcd.Extensions.Tests;

public sealed class DeletedLeaderKeyTests(RunningMember member) : IClassFixture<RunningMember>
{
    [Fact]
    public async Task The_service_stops_and_campaigns_again_when_its_key_is_deleted()
    {
        var terms = Channel.CreateUnbounded<Term>();
        using IHost host = Hosts.Build(
            services => services.AddSingleton(terms.Writer).AddEtcdClient("etcd").AddLeaderElected<Service>("deleted"),
            null,
            ("ConnectionStrings:etcd", member.Url));
        await host.StartAsync();
        Term first = await Soon.Async(terms.Reader.ReadAsync().AsTask());

        await member.Client.DeleteAsync(first.Leadership.Key);

        Term second = await Soon.Async(terms.Reader.ReadAsync().AsTask());
        Assert.True(first.Stopping.IsCancellationRequested);
        Assert.True(second.Leadership.Revision > first.Leadership.Revision);
        await host.StopAsync();
    }

    [Fact]
    public async Task A_service_that_stops_promptly_is_not_blamed_for_a_lease_that_vanishes()
    {
        var terms = Channel.CreateUnbounded<Term>();
        var log = new MemoryLog();
        using IHost host = Hosts.Build(
            services => services.AddSingleton(terms.Writer).AddEtcdClient("etcd")
                .AddLeaderElected<Unhurried>("revoked", static options => options.TimeToLive = TimeSpan.FromHours(1)),
            log,
            ("ConnectionStrings:etcd", member.Url));
        await host.StartAsync();
        Term first = await Soon.Async(terms.Reader.ReadAsync().AsTask());

        await RevokeAsync(first);

        Term second = await Soon.Async(terms.Reader.ReadAsync().AsTask());
        Assert.False(log.Has("Critical"), log.ToString());
        await Task.WhenAll(host.StopAsync(), RevokeAsync(second));

        async Task RevokeAsync(Term term) =>
            await member.Client.Leases.RevokeAsync((await member.Client.Kv.GetAsync(term.Leadership.Key)).Kvs[0].Lease);
    }

    private sealed record Term(Leadership Leadership, CancellationToken Stopping);

    /// <summary>Is still stopping when the client learns that the lease is gone.</summary>
    private sealed class Unhurried(Leadership leadership, ChannelWriter<Term> terms) : IHostedService
    {
        public Task StartAsync(CancellationToken cancellationToken) =>
            terms.WriteAsync(new Term(leadership, cancellationToken), CancellationToken.None).AsTask();

        public Task StopAsync(CancellationToken cancellationToken) => Task.Delay(Timeout.Infinite, cancellationToken);
    }

    private sealed class Service(Leadership leadership, ChannelWriter<Term> terms) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            terms.TryWrite(new Term(leadership, stoppingToken));
            await Task.Delay(Timeout.Infinite, stoppingToken);
        }
    }
}
