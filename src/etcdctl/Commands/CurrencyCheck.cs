using Google.Protobuf;
using Netcd.Client;
using Netcd.Client.Connection;
using Netcd.Client.Watch;
using Netcd.Etcdctl.Session;
using Netcd.Rpc;

namespace Netcd.Etcdctl.Commands;

/// <summary>Asks the one member of a client to confirm that it has applied every acknowledged write.</summary>
internal sealed class CurrencyCheck(EtcdClient client, CtlSession session)
{
    // The timeout of a large snapshot can be hours, which a member without a quorum must not use up.
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(15);

    /// <summary>Why the last check failed, or null if it passed.</summary>
    public string? Doubt { get; private set; }

    private TimeSpan Limit =>
        session.ExplicitTimeout > TimeSpan.Zero ? Shorter(session.ExplicitTimeout / 2)
        : client.Options.RequestTimeout is { Ticks: > 0 } timeout ? Shorter(timeout)
        : Longest;

    /// <summary>Makes a linearizable read, which leaves half of an explicit timeout for the transfer.</summary>
    /// <exception cref="RpcException">The member cannot be reached.</exception>
    public async Task RunAsync(CancellationToken cancellation)
    {
        await RequireConnectionAsync(cancellation);
        try
        {
            await client.WithTimeout(Limit).Kv
                .GetAsync(WatchContinuity.RevisionRequest(ByteString.Empty), cancellation);
            Doubt = null;
        }
        catch (RpcException e) when (!cancellation.IsCancellationRequested)
        {
            Doubt = ErrorText.Of(e);
        }
    }

    private static TimeSpan Shorter(TimeSpan time) => time < Longest ? time : Longest;

    // A stream fails immediately without a connection, whereas a read would be repeated until its timeout.
    private async Task RequireConnectionAsync(CancellationToken cancellation)
    {
        try
        {
            await using RawStream status =
                await client.Raw.OpenAsync("/etcdserverpb.Maintenance/Status", needsLeader: false, cancellation);
            await status.WriteAsync(ReadOnlyMemory<byte>.Empty);
            status.CompleteWrites();
            await status.ReadAsync();
        }
        catch (RpcException e) when (e.Code != RpcStatusCode.Unavailable && !cancellation.IsCancellationRequested)
        {
            // A refusal is a response too.
        }
    }
}
