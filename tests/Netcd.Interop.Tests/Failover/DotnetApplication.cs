using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Netcd.Client;
using Netcd.Client.Concurrency;

namespace Netcd.Interop.Tests.Failover;

/// <summary>Two hosts with settings and a leader's service, and a client with a mirror and a lock.</summary>
internal sealed class DotnetApplication : IAsyncDisposable
{
    private readonly List<IHost> _hosts = [];
    private readonly Instances _instances = new();
    private EtcdMirror<string> _mirror = null!;

    /// <summary>The session that holds <see cref="Lock"/>.</summary>
    public IEtcdSession Session { get; private set; } = null!;

    public HeldLock Lock { get; private set; } = null!;

    /// <summary>The most instances of the service that have ever run together.</summary>
    public int MostLeaders => _instances.Most;

    /// <summary>Starts to follow the key <c>app/State</c>, and takes a lock.</summary>
    public async Task StartAsync(EtcdClient etcd, string connection, string lockName)
    {
        _mirror = await etcd.MirrorAsync(EtcdKeys.Prefix("app/"));
        Session = await etcd.OpenSessionAsync(TimeSpan.FromSeconds(45));
        Lock = await Session.LockAsync(lockName);
        for (int i = 0; i < 2; i++)
        {
            HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
            builder.Configuration.AddInMemoryCollection([new("ConnectionStrings:etcd", connection)]);
            builder.Configuration.AddEtcd("app/", static options => options.StartTimeout = ProcessCluster.Patience);
            builder.AddEtcdClient("etcd");
            builder.Services.AddSingleton(_instances).AddLeaderElected<Service>("service");
            _hosts.Add(builder.Build());
            await _hosts[i].StartAsync();
        }
    }

    /// <summary>Returns whether the settings and the mirror have a value, and the service runs.</summary>
    public bool Sees(string state) => _mirror["app/State"] == state && _instances.Running == 1
        && _hosts.All(host => host.Services.GetRequiredService<IConfiguration>()["State"] == state);

    public async ValueTask DisposeAsync()
    {
        foreach (IHost host in _hosts)
        {
            await host.StopAsync();
            host.Dispose();
        }
    }

    private sealed class Instances
    {
        private readonly Lock _gate = new();

        public int Running { get; private set; }

        public int Most { get; private set; }

        public void Add(int count)
        {
            lock (_gate)
            {
                Running += count;
                Most = Math.Max(Most, Running);
            }
        }
    }

    private sealed class Service(Instances instances) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            instances.Add(1);
            await Task.Delay(Timeout.Infinite, stoppingToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            instances.Add(-1);
        }
    }
}
