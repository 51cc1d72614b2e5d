using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Medallion.Threading;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Netcd.Client;
using Netcd.Client.Concurrency;
using Netcd.Extensions.DistributedLock;

namespace Netcd.Extensions.Tests.Manual;

/// <summary>The examples of the manual and of the packages, line by line: <see cref="ExampleTests"/> compares them.</summary>
internal static class Examples
{
    public static WebApplicationBuilder Host(string[] args)
    {
        WebApplicationBuilder builder = WebApplication.CreateBuilder(args);
        builder.Configuration.AddEtcd("shop/");                 // live settings from the keys below shop/
        builder.Services.AddEtcdClient("etcd");                 // IEtcdClient, with logging and a health check
        builder.Services.AddLeaderElected<Reports>("reports");  // runs only in the elected process
        builder.Services.AddEtcdRegistration("shop");           // registers this process as "shop"
        builder.Services.AddServiceDiscovery().AddEtcdServiceEndpointProvider();
        return builder;
    }

    public static void Locks(IServiceCollection services)
    {
        services.AddEtcdClient("etcd").AddEtcdDistributedLocks();
    }

    public static async Task LockAsync(IDistributedLockProvider locks)
    {
        await using (IDistributedSynchronizationHandle held = await locks.AcquireLockAsync("invoices", TimeSpan.FromSeconds(30)))
        {
            await WriteInvoicesAsync(held.HandleLostToken);
        }
    }

    public static async Task FenceAsync(IDistributedLockProvider locks)
    {
        await using var held = (EtcdDistributedLockHandle)await locks.AcquireLockAsync("invoices");
        Console.WriteLine(held.FencingToken);
    }

    public static void AspireClient(IHostApplicationBuilder builder)
    {
        builder.AddEtcdClient("etcd");
    }

    public static void Silo(IHostApplicationBuilder builder)
    {
        builder.Services.AddEtcdClient("etcd");
        builder.UseOrleans(silo => silo.UseEtcdClustering());
    }

    public static void AppHost(IDistributedApplicationBuilder builder)
    {
        IResourceBuilder<NetcdResource> etcd = builder.AddNetcd("etcd");
        builder.AddProject("shop", "../Shop/Shop.csproj").WithReference(etcd).WaitFor(etcd);
        etcd.PublishAsContainer(container => container.WithImageRegistry("registry.example.com"));
    }

    public static void Configuration(WebApplicationBuilder builder)
    {
        builder.Configuration.AddEtcd("shop/", options =>
        {
            options.LastGoodCopy = "/var/lib/shop/settings.json";
            options.Validate = next =>
            {
                ShopOptions shop = next.GetSection("Shop").Get<ShopOptions>() ?? new();
                ArgumentOutOfRangeException.ThrowIfLessThan(shop.Batch, 1);
            };
        });
        builder.Services.Configure<ShopOptions>(builder.Configuration.GetSection("Shop"));
    }

    public static void Mirror(WebApplicationBuilder builder)
    {
        builder.Services.AddEtcdMirror(EtcdKeys.Prefix("prices/"), entry => int.Parse(entry.Value));
    }

    public static async Task HoldAsync(IEtcdClient etcd)
    {
        await using HeldLock held = await etcd.LockAsync("invoices");
        await WriteInvoicesAsync(held.Lost);
    }

    public static async Task<long> CountAsync(IEtcdClient etcd)
    {
        long number = await etcd.AtomicallyAsync(async scope =>
        {
            long next = long.Parse((await scope.GetAsync("counter"))?.Value ?? "0") + 1;
            scope.Put("counter", $"{next}");
            return next;
        });
        return number;
    }

    private static Task WriteInvoicesAsync(CancellationToken cancellation) => Task.Delay(0, cancellation);

    private sealed class ShopOptions
    {
        public int Batch { get; set; } = 10;
    }

    private sealed class Reports(IEtcdClient etcd, Leadership leadership) : BackgroundService
    {
        protected override async Task ExecuteAsync(CancellationToken stoppingToken)
        {
            while (true)
            {
                await etcd.PutAsync("last-report", $"{DateTime.UtcNow:O} by {leadership.Revision}", cancellation: stoppingToken);
                await Task.Delay(TimeSpan.FromMinutes(1), stoppingToken);
            }
        }
    }
}
