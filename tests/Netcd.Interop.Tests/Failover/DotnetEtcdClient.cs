using dotnet_etcd;
using Grpc.Core;

namespace Netcd.Interop.Tests.Failover;

/// <summary>Writes and reads through the package dotnet-etcd, and logs each operation.</summary>
internal sealed class DotnetEtcdClient : IAsyncDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(5);

    private readonly CancellationTokenSource _stop = new();
    private readonly OperationLog _log;
    private readonly EtcdClient _client;
    private readonly Task _running;

    public DotnetEtcdClient(OperationLog log, IEnumerable<string> urls)
    {
        _log = log;
        _client = new EtcdClient(
            string.Join(',', urls), configureChannelOptions: static o => o.Credentials = ChannelCredentials.Insecure);
        _running = Task.WhenAll(
            RepeatAsync("dotnet-etcd/put", end => _client.PutAsync("counter", "value", null, end, _stop.Token)),
            RepeatAsync("dotnet-etcd/read", end => _client.GetAsync("counter", null, end, _stop.Token)));
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _client.Dispose();
        _stop.Dispose();
    }

    private async Task RepeatAsync(string name, Func<DateTime, Task> call)
    {
        using var pace = new PeriodicTimer(TimeSpan.FromMilliseconds(250));
        while (await pace.WaitForNextTickAsync(_stop.Token))
        {
            DateTimeOffset started = DateTimeOffset.UtcNow;
            Exception? failure = await Record.ExceptionAsync(() => call(started.UtcDateTime + Timeout));
            _log.Add(new(name, started, failure is null, failure?.Message ?? ""));
        }
    }
}
