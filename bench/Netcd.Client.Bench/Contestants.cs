using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using Netcd.Client.Kv;

namespace Netcd.Client.Bench;

/// <summary>A client library at work.</summary>
internal interface IContestant : IAsyncDisposable
{
    /// <summary>Reads a key.</summary>
    Task GetAsync(string key);

    /// <summary>Reads all keys with a prefix.</summary>
    Task ListAsync(string prefix);

    /// <summary>Stores a value.</summary>
    Task PutAsync(string key, string value);

    /// <summary>Starts a watch that stays open.</summary>
    Task WatchAsync(string key);
}

/// <summary>netcd's client.</summary>
internal sealed class Ours(string endpoint) : IContestant
{
    private readonly EtcdClient _client = new(endpoint);

    public Task GetAsync(string key) => _client.GetAsync(key);

    public Task ListAsync(string prefix) => _client.Kv.GetAsync(KeyRange.Prefix(prefix));

    public Task PutAsync(string key, string value) => _client.PutAsync(key, value);

    public async Task WatchAsync(string key) => _ = ReadAsync(await _client.WatchAsync(key));

    public ValueTask DisposeAsync() => _client.DisposeAsync();

    private static async Task ReadAsync(EtcdWatch watch)
    {
        await foreach (EtcdChange _ in watch)
        {
        }
    }
}

/// <summary>The package dotnet-etcd.</summary>
internal sealed class DotnetEtcd(string endpoint) : IContestant
{
    private readonly dotnet_etcd.EtcdClient _client = new(endpoint, configureChannelOptions: static o =>
        (o.Credentials, o.MaxReceiveMessageSize) = (ChannelCredentials.Insecure, null));

    public async Task GetAsync(string key) => await _client.GetAsync(key);

    public async Task ListAsync(string prefix) => await _client.GetRangeAsync(prefix);

    public async Task PutAsync(string key, string value) => await _client.PutAsync(key, value);

    public async Task WatchAsync(string key)
    {
        var stands = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var request = new WatchRequest { CreateRequest = new WatchCreateRequest { Key = ByteString.CopyFromUtf8(key) } };
        _ = _client.WatchAsync(request, (WatchResponse _) => stands.TrySetResult());
        await stands.Task;
    }

    public ValueTask DisposeAsync()
    {
        _client.Dispose();
        return default;
    }
}
