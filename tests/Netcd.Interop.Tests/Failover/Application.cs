using System.Collections.Concurrent;
using System.Diagnostics;
using Netcd.Client;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Interop.Tests.Failover;

/// <summary>Writes, watches and renews a lease, with the .NET client or with etcdctl.</summary>
internal sealed class Application : IAsyncDisposable
{
    public const string Key = "events";

    private readonly CancellationTokenSource _stop = new();
    private readonly EtcdClient? _client;
    private readonly string[] _flags;
    private readonly Task[] _streams;

    public Application(EtcdClientOptions options, bool usesEtcdctl, long lease)
    {
        _client = usesEtcdctl ? null : new EtcdClient(options);
        _flags =
        [
            $"--endpoints={string.Join(',', options.Endpoints)}", $"--cacert={options.Tls!.CaFile}",
            $"--user={options.User}:{options.Password}",
        ];
        _streams = _client is null
            ? [RunAsync("watch", "--rev=1", Key), RunAsync("lease", "keep-alive", $"{lease:x}")]
            : [WatchAsync(_client), _client.Leases.KeepAliveAsync(lease, _stop.Token).CountAsync().AsTask()];
    }

    /// <summary>The values that the watch has delivered.</summary>
    public ConcurrentQueue<string> Seen { get; } = [];

    /// <summary>Writes a value, which must be a number, and returns whether that was acknowledged.</summary>
    public async Task<bool> PutAsync(string value)
    {
        try
        {
            return _client is null
                ? await RunAsync("put", Key, value)
                : (await _client.Kv.PutAsync(Key, value)).Header.Revision > 0;
        }
        catch (RpcException)
        {
            return false;
        }
    }

    /// <summary>Fails if the watch or the renewals have ended.</summary>
    public void AssertRunning() =>
        Assert.All(_streams, static stream => Assert.False(stream.IsCompleted, $"a stream ended {stream.Exception}"));

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await Task.WhenAll(_streams).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _client?.Dispose();
    }

    private async Task WatchAsync(EtcdClient client)
    {
        var request = new WatchCreateRequest { Key = (EtcdBytes)Key, StartRevision = 1 };
        await foreach (WatchResponse batch in client.Watch.WatchAsync(request, null, _stop.Token))
        {
            batch.Events.ToList().ForEach(change => Seen.Enqueue(change.Kv.Value.ToStringUtf8()));
        }
    }

    private async Task<bool> RunAsync(params string[] command)
    {
        using Process tool = Process.Start(new ProcessStartInfo(NetcdServer.Tools.Etcdctl, [.. _flags, .. command])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        using CancellationTokenRegistration kill = _stop.Token.Register(tool.Kill);
        tool.BeginErrorReadLine();
        while (await tool.StandardOutput.ReadLineAsync() is { } line)
        {
            if (int.TryParse(line, out _))
            {
                Seen.Enqueue(line);
            }
        }

        await tool.WaitForExitAsync();
        return tool.ExitCode == 0;
    }
}
