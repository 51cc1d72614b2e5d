using Microsoft.Extensions.Hosting;

namespace Netcd.Extensions.Clients;

/// <summary>Creates a registered mirror when the host starts, so that it loads before its first use.</summary>
internal sealed class MirrorStart(Action create) : IHostedService
{
    public Task StartAsync(CancellationToken cancellationToken)
    {
        create();
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
