using Google.Protobuf;
using Netcd.Client;
using Netcd.Client.Connection;
using Netcd.Client.Watch;
using Netcd.Etcdctl.Session;
using Netcd.Protocol.Rpc;
using Netcd.Rpc;

namespace Netcd.Etcdctl.Commands;

/// <summary>Finds out whether the one member of a client has applied every acknowledged write.</summary>
internal sealed class CurrencyCheck(EtcdClient client, CtlSession session)
{
    // The timeout of a large snapshot can be hours, which a member without a quorum must not use up.
    private static readonly TimeSpan Longest = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan WaitForOthers = TimeSpan.FromSeconds(2);

    /// <summary>Whether the member is asked to confirm that it is current. Otherwise, it only has to respond.</summary>
    public required bool Confirms { get; init; }

    /// <summary>Why the member is not known to be current, or null if it is.</summary>
    public string? Doubt { get; set; }

    /// <summary>The URL of a member that was ahead of a doubtful one, or null if none was found.</summary>
    public string? Ahead { get; private set; }

    private TimeSpan Limit =>
        session.ExplicitTimeout > TimeSpan.Zero ? Shorter(session.ExplicitTimeout / 2)
        : client.Options.RequestTimeout is { Ticks: > 0 } timeout ? Shorter(timeout)
        : Longest;

    /// <summary>Checks the member, and leaves a part of an explicit timeout for the transfer.</summary>
    /// <exception cref="RpcException">The member cannot be reached.</exception>
    public async Task RunAsync(CancellationToken cancellation)
    {
        await RequireConnectionAsync(cancellation);
        try
        {
            if (Confirms)
            {
                await client.WithTimeout(Limit).Kv
                    .GetAsync(WatchContinuity.RevisionRequest(ByteString.Empty), cancellation);
                Doubt = null;
            }
        }
        catch (RpcException e) when (!cancellation.IsCancellationRequested)
        {
            Doubt = ErrorText.Of(e);
        }

        Ahead = Doubt is null ? null : await FindAheadAsync(cancellation);
    }

    private static TimeSpan Shorter(TimeSpan time) => time < Longest ? time : Longest;

    private static async Task<ResponseHeader?> HeaderAtAsync(EtcdClientOptions options, CancellationToken cancellation)
    {
        try
        {
            await using EtcdClient other = CtlSession.CreateClient(options);
            return (await other.Maintenance.StatusAsync(cancellation)).Header;
        }
        catch (Exception e) when (e is RpcException or ArgumentException && !cancellation.IsCancellationRequested)
        {
            return null;
        }
    }

    private async Task<string?> FindAheadAsync(CancellationToken cancellation)
    {
        TimeSpan wait = Limit / 2 < WaitForOthers ? Limit / 2 : WaitForOthers;
        try
        {
            MemberListResponse cluster =
                await client.WithTimeout(wait).Cluster.ListAsync(linearizable: false, cancellation);

            // A password that was meant for TLS must not be sent without it.
            bool IsPlain(string url) => url.StartsWith("http://", StringComparison.OrdinalIgnoreCase);
            bool needsTls = client.Options.Endpoints[0].StartsWith("https://", StringComparison.OrdinalIgnoreCase);
            string[] urls =
            [
                .. cluster.Members.Where(member => member.ID != cluster.Header.MemberId)
                    .SelectMany(static member => member.ClientURLs).Where(url => !(needsTls && IsPlain(url))),
            ];
            ResponseHeader?[] headers = await Task.WhenAll(urls.Select(url => HeaderAtAsync(
                client.Options with { Endpoints = [url], RequestTimeout = wait, OnFailure = null }, cancellation)));

            // The own revision is read last, so that writes during this check do not count against the member.
            ResponseHeader own = (await client.WithTimeout(wait).Maintenance.StatusAsync(cancellation)).Header;
            return urls.Zip(headers)
                .Where(each => each.Second?.ClusterId == own.ClusterId && each.Second.Revision > own.Revision)
                .OrderByDescending(static each => each.Second!.Revision).FirstOrDefault().First;
        }
        catch (RpcException) when (!cancellation.IsCancellationRequested)
        {
            return null;
        }
    }

    // A stream fails immediately without a connection, whereas a read would be repeated until its timeout.
    private async Task RequireConnectionAsync(CancellationToken cancellation)
    {
        using var late = new CancellationTokenSource(Limit, client.Options.Clock);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellation);
        try
        {
            await using RawStream status =
                await client.Raw.OpenAsync("/etcdserverpb.Maintenance/Status", needsLeader: false, either.Token);
            await status.WriteAsync(ReadOnlyMemory<byte>.Empty);
            status.CompleteWrites();
            await status.ReadAsync();
        }
        catch (Exception e) when (e is RpcException or OperationCanceledException
            && late.IsCancellationRequested && !cancellation.IsCancellationRequested)
        {
            throw new RpcException(
                RpcStatusCode.Unavailable,
                "the member does not respond. If it has restarted without a quorum, stop it and copy its data "
                + "directory instead");
        }
        catch (RpcException e) when (e.Code != RpcStatusCode.Unavailable && !cancellation.IsCancellationRequested)
        {
            // A refusal is a response too.
        }
    }
}
