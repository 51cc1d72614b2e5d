using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Netcd.Client;
using Netcd.Extensions.Clients;
using Netcd.Extensions.Tests.Support;
using Netcd.TestSupport;

namespace Netcd.Extensions.Tests;

public sealed class ClientTests(RunningMember member) : IClassFixture<RunningMember>
{
    [Fact]
    public async Task A_client_comes_from_the_connection_string()
    {
        using IHost host = Hosts.Build(services => services.AddEtcdClient(), null, ("ConnectionStrings:etcd", $"{member.Url};Namespace=client/"));
        await host.StartAsync();
        await host.Services.GetRequiredService<IEtcdClient>().PutAsync("a", "1");

        Assert.Equal("1", (await member.Client.GetAsync("client/a"))?.Value.ToString());
        HealthReport health = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();
        Assert.Equal(HealthStatus.Healthy, health.Entries["etcd"].Status);
        Assert.Same(host.Services.GetRequiredService<IEtcdClient>(), host.Services.GetRequiredService<EtcdClient>());
    }

    [Fact]
    public async Task Several_clusters_have_a_client_each()
    {
        using var away = new DeadPort();
        var log = new MemoryLog();
        using IHost host = Hosts.Build(
            services => services.AddEtcdClient().AddKeyedEtcdClient("other", options => options with { RequestTimeout = TimeSpan.FromMilliseconds(100) }),
            log,
            ("ConnectionStrings:etcd", member.Url),
            ("other:Endpoints:0", away.Endpoint));

        HealthReport health = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync();

        Assert.Equal(HealthStatus.Healthy, health.Entries["etcd"].Status);
        Assert.Equal(HealthStatus.Unhealthy, health.Entries["other"].Status);
        Assert.Contains(away.Endpoint, health.Entries["other"].Description);
        Assert.True(
            log.Has($"Information /etcdserverpb.KV/Range failed at {away.Endpoint} and will be retried"),
            log.ToString());
        Assert.True(log.Has("Warning /etcdserverpb.KV/Range failed: "), log.ToString());
    }

    [Theory]
    [InlineData("etcd:RequestTimeuot", "00:00:01",
        "etcd:RequestTimeuot is not an etcd client setting. The settings are: DialTimeout, Endpoints, ")]
    [InlineData("etcd:RequestTimeout", "5",
        "etcd:RequestTimeout: \"5\" is not a time span. Write five seconds as 00:00:05")]
    [InlineData("etcd:Tls:InsecureSkipVerify", "perhaps", "etcd:Tls:InsecureSkipVerify: ")]
    [InlineData("etcd", "http://127.0.0.1:1", "To set only the endpoints, use ConnectionStrings:etcd")]
    [InlineData("ConnectionStrings:etcd", "ftp://127.0.0.1:1", "unsupported scheme \"ftp\"")]
    [InlineData("ConnectionStrings:etcd", "127.0.0.1:1;Pasword=secret",
        "\"pasword\" in ConnectionStrings:etcd is not an etcd client setting")]
    [InlineData("ConnectionStrings:etcd", "127.0.0.1:1;secret", "ConnectionStrings:etcd is not valid. Use the form")]
    [InlineData("ConnectionStrings:etcd", "", "The etcd client \"etcd\" has no endpoint. Set ConnectionStrings:etcd")]
    public async Task The_host_does_not_start_with_settings_that_cannot_be_used(string key, string value, string error)
    {
        using IHost host = Hosts.Build(static services => services.AddEtcdClient(), null, (key, value));
        InvalidOperationException e = await Assert.ThrowsAsync<InvalidOperationException>(() => host.StartAsync());
        Assert.Contains(error, e.Message);
        Assert.DoesNotContain("secret", e.Message.Replace("Password=secret", ""));
    }

    [Fact]
    public async Task The_host_does_not_start_with_a_missing_CA_file()
    {
        using IHost host = Hosts.Build(
            static services => services.AddEtcdClient(),
            null,
            ("ConnectionStrings:etcd", "https://127.0.0.1:1"),
            ("etcd:Tls:CaFile", "missing.pem"));
        Exception e = await Assert.ThrowsAsync<InvalidOperationException>(() => host.StartAsync());
        Assert.Contains("missing.pem", e.Message);
    }

    [Fact]
    public async Task A_client_that_a_test_registers_replaces_the_configured_one()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.AddEtcdClient("etcd");
        builder.AddKeyedEtcdClient("other");
        await using EtcdClient replacement = member.Client.WithNamespace("replaced/");
        builder.Services.AddSingleton<IEtcdClient>(replacement).AddKeyedSingleton<IEtcdClient>("other", replacement);
        using IHost host = builder.Build();

        await host.StartAsync();
        await host.Services.GetRequiredService<EtcdClient>().PutAsync("a", "1");
        await host.Services.GetRequiredKeyedService<EtcdClient>("other").PutAsync("b", "1");

        Assert.Equal(2, await member.Client.CountAsync(EtcdKeys.Prefix("replaced/")));
    }

    [Fact]
    public void A_connection_string_stands_above_the_section()
    {
        IConfiguration configuration = new ConfigurationBuilder().AddInMemoryCollection(new Dictionary<string, string?>
        {
            ["Etcd:Endpoints:0"] = "http://x:1",
            ["Etcd:Endpoints:1"] = "http://y:1",
            ["Etcd:User"] = "section",
            ["Etcd:Tls:CaFile"] = "/ca",
            ["Etcd:Tls:ServerName"] = "name",
            ["ConnectionStrings:etcd"] = "http://a:2379, http://b:2379;User=app;Password=\"a;b=c\"",
        }).Build();

        EtcdClientOptions options = ClientSettings.Read(configuration, "etcd");

        Assert.Equal(["http://a:2379", "http://b:2379"], options.Endpoints);
        Assert.Equal(("app", "a;b=c", "/ca", "name"), (options.User, options.Password, options.Tls?.CaFile, options.Tls?.ServerName));
    }

    [Fact]
    public void Every_option_that_has_a_text_form_can_be_configured()
    {
        string[] code =
        [
            "OnBackgroundError", "Proxy",
            "Clock", "OnRetry", "OnFailure", "Dial", "PasswordProvider", "TokenProvider", "Tls:CaCertificates",
            "Tls:Certificate", "Tls:CertificateProvider", "Tls:IntermediateCertificates",
        ];
        IEnumerable<string> options = typeof(EtcdClientOptions).GetProperties().Select(static property => property.Name).Where(static name => name != "Tls").Except(code)
            .Concat(typeof(EtcdTlsOptions).GetProperties().Select(static property => "Tls:" + property.Name));
        Assert.Equal(options.Except(code).Order(StringComparer.OrdinalIgnoreCase), ClientSettings.Names);
    }

    [Fact]
    public void Services_can_be_disposed_without_waiting()
    {
        using ServiceProvider services = new ServiceCollection().AddLogging().AddEtcdClient("etcd", static options => options with { Endpoints = ["127.0.0.1:1"] }).BuildServiceProvider();
        Assert.NotNull(services.GetRequiredService<IEtcdClient>());
    }

    [Fact]
    public void A_second_client_needs_a_name()
    {
        IServiceCollection services = new ServiceCollection().AddEtcdClient();
        Assert.Contains("AddKeyedEtcdClient", Assert.Throws<InvalidOperationException>(() => services.AddEtcdClient("other")).Message);
    }
}
