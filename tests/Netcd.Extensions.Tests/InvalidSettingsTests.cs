using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Netcd.Client;
using Netcd.Extensions.Configuration;
using Netcd.Extensions.Tests.Support;
using Netcd.Testing;
using Netcd.TestSupport;

namespace Netcd.Extensions.Tests;

/// <summary>Only the application's callback decides which settings are valid.</summary>
public sealed class InvalidSettingsTests : IAsyncLifetime
{
    private const string Secret = "hunter2";

    private readonly TempFolder _folder = new();
    private readonly MemoryLog _log = new();
    private InMemoryEtcd _cluster = null!;
    private EtcdClient _etcd = null!;
    private string? _copy;
    private Action<IConfiguration>? _validate;
    private int _creations;

    public async Task InitializeAsync()
    {
        _copy = _folder["copy.json"];
        _cluster = await InMemoryEtcd.StartAsync();
        _etcd = _cluster.CreateClient(new() { RequestTimeout = null });
        await _etcd.CommitAsync(new EtcdTransaction().Put("app/Shop/Size", "1").Put("app/Password", "old"));
    }

    public async Task DisposeAsync()
    {
        await _etcd.DisposeAsync();
        await _cluster.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task The_library_never_creates_the_options()
    {
        using IHost host = await StartAsync();

        await _etcd.PutAsync("app/Shop/Size", "2");

        await Soon.TrueAsync(() => Setting(host, "Shop:Size") == "2");
        Assert.Equal(0, _creations);
    }

    [Fact]
    public async Task A_listener_that_throws_brings_no_old_setting_back_and_no_value_into_the_log()
    {
        using (IHost first = await StartAsync())
        {
            Assert.Equal(1, Size(first));
            await _etcd.CommitAsync(new EtcdTransaction().Put("app/Shop/Size", Secret).Put("app/Password", "new"));

            string description = await first.UntilAsync(HealthStatus.Degraded, "Shop:Size");
            await Soon.TrueAsync(() => _log.Has("Shop:Size"));
            Assert.DoesNotContain(Secret, description + _log);
        }

        using IHost host = await StartAsync();
        Assert.Equal("new", Setting(host, "Password"));
    }

    [Fact]
    public async Task A_listener_that_fails_for_its_own_reasons_does_not_keep_a_change_out_of_the_copy()
    {
        using IHost host = await StartAsync();
        using IDisposable? listener = host.Services.GetRequiredService<IOptionsMonitor<Shop>>()
            .OnChange(static _ => throw new TimeoutException("No login with 'password'."));

        await _etcd.PutAsync("app/Password", "new");

        await host.UntilAsync(HealthStatus.Degraded, "TimeoutException for Password");
        Assert.Contains("new", File.ReadAllText(_copy!));
    }

    [Theory]
    [InlineData(Secret)]
    [InlineData("500")]
    [InlineData(null)]
    public async Task Running_and_starting_hosts_keep_the_last_good_settings(string? invalid)
    {
        _validate = RequireSize;
        using IHost running = await StartAsync();
        _copy = _folder["second.json"];
        (await StartAsync()).Dispose();

        await (invalid is null ? _etcd.DeleteAsync("app/Shop/Size") : _etcd.PutAsync("app/Shop/Size", invalid));
        await _etcd.PutAsync("app/Password", "new");
        using IHost started = await StartAsync();

        foreach (IHost host in (IHost[])[running, started])
        {
            string description = await host.UntilAsync(HealthStatus.Degraded, "Shop:Size");
            Assert.Equal((1, "old"), (Size(host), Setting(host, "Password")));
            Assert.DoesNotContain(Secret, description + _log);
        }

        Assert.Contains("old", File.ReadAllText(_copy));
        await _etcd.PutAsync("app/Shop/Size", "2");
        foreach (IHost host in (IHost[])[running, started])
        {
            await host.UntilAsync(HealthStatus.Healthy);
            Assert.Equal((2, "new"), (Size(host), Setting(host, "Password")));
        }

        Assert.Contains("new", File.ReadAllText(_copy));
    }

    [Fact]
    public async Task Without_a_copy_invalid_settings_stop_the_start()
    {
        _validate = RequireSize;
        await _etcd.PutAsync("app/Shop/Size", Secret);

        Exception refusal = await Assert.ThrowsAsync<InvalidDataException>(StartAsync);

        Assert.Contains("Shop:Size", refusal.Message);
        Assert.DoesNotContain(Secret, refusal.ToString());
    }

    [Fact]
    public async Task A_new_version_does_not_start_from_a_copy_that_it_rejects()
    {
        await _etcd.PutAsync("app/Shop/Size", "500");
        (await StartAsync()).Dispose();
        _validate = RequireSize;

        Exception refusal = await Assert.ThrowsAsync<InvalidDataException>(StartAsync);

        Assert.Contains($"{_copy} cannot be used either: Validate threw", refusal.Message);
    }

    [Fact]
    public async Task A_new_version_that_accepts_the_value_starts_with_it()
    {
        _validate = RequireSize;
        (await StartAsync()).Dispose();
        await _etcd.PutAsync("app/Shop/Size", "500");
        (await StartAsync()).Dispose();
        _validate = static _ => { };

        using IHost host = await StartAsync();

        Assert.Equal(500, Size(host));
        await host.UntilAsync(HealthStatus.Healthy);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_callback_sees_all_sources_and_runs_again_when_another_one_changes(bool isManager)
    {
        var rejected = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        IConfigurationBuilder builder = isManager ? new ConfigurationManager() : new ConfigurationBuilder();
        builder.AddJsonStream(new MemoryStream("""{ "Limit": 10 }"""u8.ToArray())).AddEtcd("limits/", Connect);
        IConfigurationRoot settings = AddLimitedSource(builder, rejected).Build();
        using var end = (IDisposable)settings;

        await _etcd.PutAsync("app/Shop/Size", "20");
        await Soon.Async(rejected.Task);
        Assert.Equal("1", settings["Shop:Size"]);

        await _etcd.PutAsync("limits/Limit", "20");
        await Soon.TrueAsync(() => settings["Shop:Size"] == "20");
    }

    [Theory]
    [InlineData(false, 5)]
    [InlineData(false, 50)]
    [InlineData(true, 5)]
    [InlineData(true, 50)]
    public async Task A_change_must_pass_both_with_later_sources_and_as_a_starting_host_sees_it(
        bool isManager, int laterLimit)
    {
        var rejected = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await _etcd.PutAsync("limits/Limit", $"{laterLimit}");
        IConfigurationBuilder builder = isManager ? new ConfigurationManager() : new ConfigurationBuilder();
        builder.AddInMemoryCollection([new("Limit", "10")]);
        IConfigurationRoot settings = AddLimitedSource(builder, rejected).AddEtcd("limits/", Connect).Build();
        using var end = (IDisposable)settings;

        await _etcd.PutAsync("app/Shop/Size", $"{Math.Min(laterLimit, 10) + 1}");

        await Soon.Async(rejected.Task);
        Assert.Equal("1", settings["Shop:Size"]);
    }

    [Fact]
    public async Task The_callback_sees_what_a_reload_has_read_from_another_source()
    {
        var rejected = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await File.WriteAllTextAsync(_folder["limits.json"], """{ "Limit": 60 }""");
        IConfigurationRoot settings =
            AddLimitedSource(new ConfigurationBuilder().AddJsonFile(_folder["limits.json"]), rejected).Build();
        using var end = (IDisposable)settings;
        await File.WriteAllTextAsync(_folder["limits.json"], """{ "Limit": 10 }""");
        settings.Reload();

        await _etcd.PutAsync("app/Shop/Size", "50");

        await Soon.TrueAsync(() => rejected.Task.IsCompleted || settings["Shop:Size"] == "50");
        Assert.Equal("1", settings["Shop:Size"]);
    }

    private IConfigurationBuilder AddLimitedSource(IConfigurationBuilder builder, TaskCompletionSource rejected) =>
        builder.AddEtcd("app/", options =>
        {
            Connect(options);
            options.OnProblem = _ => rejected.TrySetResult();
            options.Validate = static all => ArgumentOutOfRangeException.ThrowIfGreaterThan(
                all.GetValue("Shop:Size", 0), all.GetValue("Limit", 0));
        });

    private static void RequireSize(IConfiguration settings)
    {
        int size = settings.GetSection("Shop").Get<Shop>()?.Size ?? 0;
        if (size is < 1 or > 100)
        {
            throw new ArgumentException($"The size must not be {size}.");
        }
    }

    private static int Size(IHost host) => host.Services.GetRequiredService<IOptionsMonitor<Shop>>().CurrentValue.Size;

    private static string? Setting(IHost host, string key) => host.Services.GetRequiredService<IConfiguration>()[key];

    private void Connect(EtcdConfigurationOptions options)
    {
        options.Client = () => _cluster.CreateClient(new() { RequestTimeout = null });
        (options.StartTimeout, options.OnProblem) = (TimeSpan.FromMinutes(1), static _ => { });
    }

    private async Task<IHost> StartAsync()
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(_log);
        builder.Configuration.AddEtcd("app/", options =>
        {
            Connect(options);
            (options.LastGoodCopy, options.Validate) = (_copy, _validate);
        });
        builder.Services.AddEtcdClient().AddSingleton<IEtcdClient>(_etcd);
        builder.Services.AddOptions<Shop>().BindConfiguration("Shop")
            .PostConfigure(_ => Interlocked.Increment(ref _creations));
        IHost host = builder.Build();
        await host.StartAsync();
        return host;
    }

    private sealed class Shop
    {
        public int Size { get; set; }
    }
}
