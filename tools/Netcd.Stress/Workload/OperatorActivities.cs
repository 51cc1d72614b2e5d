using Google.Protobuf;
using Netcd.Client;
using Netcd.Client.Connection;
using Netcd.Protocol.Auth;
using Netcd.Protocol.Rpc;
using Netcd.Protocol.Sharing;
using Netcd.Stress.Servers;
using static Netcd.Stress.Workload.Activity;

namespace Netcd.Stress.Workload;

/// <summary>Does what operators and their monitoring do to a running cluster.</summary>
internal sealed class OperatorActivities(Cluster cluster)
{
    public Func<CancellationToken, Task>[] All =>
        [DefragmentAsync, SnapshotAsync, CompareHashesAsync, InspectAsync, ThrottleAsync, HealthAsync, UsersAsync];

    private Task DefragmentAsync(CancellationToken cancellation) =>
        cluster.AnyClient.Maintenance.DefragmentAsync(cancellation);

    private async Task SnapshotAsync(CancellationToken cancellation)
    {
        SnapshotResponse last = await cluster.AnyClient.Maintenance.SnapshotAsync(cancellation).LastAsync(cancellation);
        Check(last.RemainingBytes == 0, "a snapshot ended early");
    }

    private async Task CompareHashesAsync(CancellationToken cancellation)
    {
        long revision = await cluster.Client.PutAsync("/hashed", "", cancellation);
        HashKVResponse[] hashes = await Task.WhenAll(cluster.Members.Select(cluster.ClientOf).Select(async client =>
        {
            await client.GetAsync("/hashed", cancellation);
            return await client.Maintenance.HashKvAsync(revision, cancellation);
        }));
        Check(
            hashes.All(a => hashes.All(b => a.CompactRevision != b.CompactRevision || a.Hash == b.Hash)),
            "the members have different keys");
    }

    private async Task InspectAsync(CancellationToken cancellation)
    {
        EtcdClient client = cluster.AnyClient;
        await client.Maintenance.StatusAsync(cancellation);
        await client.Cluster.ListAsync(cancellation: cancellation);
        Check((await client.Maintenance.AlarmsAsync(cancellation)).Alarms.Count == 0, "a member has raised an alarm");
        await CallSharingAsync("Usage", new UsageRequest(), cancellation);
        await CallSharingAsync("Load", new LoadRequest(), cancellation);
        await CallSharingAsync("Inspect", new InspectRequest { WithEvents = true }, cancellation);
    }

    private Task ThrottleAsync(CancellationToken cancellation)
    {
        var throttle = new Throttle { Address = "127.0.0.1", Rate = 100_000, Milliseconds = 1000 };
        return CallSharingAsync("Throttle", new ThrottleRequest { Throttle = throttle }, cancellation);
    }

    private async Task HealthAsync(CancellationToken cancellation)
    {
        RawCalls calls = cluster.AnyClient.Raw;
        await calls.CallAsync("/grpc.health.v1.Health/Check", default, cancellation);
        await using RawStream watch = await calls.OpenAsync("/grpc.health.v1.Health/Watch", false, cancellation);
        await watch.WriteAsync(default);
        watch.CompleteWrites();
        await watch.ReadAsync();
    }

    private async Task UsersAsync(CancellationToken cancellation)
    {
        (EtcdClient root, string name) = (cluster.AnyClient, Guid.NewGuid().ToString());
        await root.Auth.AddUserAsync(name, Cluster.Password, cancellation);
        await root.Auth.AddRoleAsync(name, cancellation);
        await root.Auth.GrantPermissionAsync(
            name, Permission.Types.Type.Readwrite, EtcdKeys.Prefix("/keys/"), cancellation);
        await root.Auth.GrantRoleAsync(name, name, cancellation);
        await using (var user = new EtcdClient(cluster.Options with { User = name }))
        {
            await KeyActivities.PutAndReadAsync(user, user, cancellation);
        }

        await root.Auth.DeleteUserAsync(name, cancellation);
        await root.Auth.DeleteRoleAsync(name, cancellation);
    }

    private Task<byte[]> CallSharingAsync(string method, IMessage request, CancellationToken cancellation) =>
        cluster.AnyClient.Raw.CallAsync("/netcd.Sharing/" + method, request.ToByteArray(), cancellation);
}
