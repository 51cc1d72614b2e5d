using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using Google.Protobuf;
using Netcd.Primitives.Protobuf;
using Netcd.Protocol.Mvcc;
using Netcd.Protocol.Rpc;
using static Netcd.Bench.Load.KubernetesObjects;

namespace Netcd.Bench.Load;

/// <summary>
/// A simulated Kubernetes API server that uses one member. Like a real one, it has a connection for each resource, and
/// watches the resource on that connection. One thread starts calls, and responses arrive on the connections' threads.
/// </summary>
internal sealed class ApiServer : IDisposable
{
    private const string Txn = "/etcdserverpb.KV/Txn";
    private const string Range = "/etcdserverpb.KV/Range";
    private const string RangeStream = "/etcdserverpb.KV/RangeStream";
    private const int MaxInFlight = 500;

    private readonly Dictionary<string, Resource> _resources = [];
    private readonly ByteString _pod;
    private int _inFlight;

    public ApiServer(IPEndPoint member, Func<SslClientAuthenticationOptions> tls, ByteString pod)
    {
        _pod = pod;
        foreach (string name in (string[])[Leases, Pods, Events])
        {
            var connection = new BulkConnection(member, tls());
            _resources[name] = new Resource(connection, new WatchStream(connection));
            connection.Start();
        }
    }

    /// <summary>Whether every call has its response.</summary>
    public bool IsIdle => Volatile.Read(ref _inFlight) == 0;

    /// <summary>Whether another call may be started.</summary>
    public bool HasRoom => Volatile.Read(ref _inFlight) < MaxInFlight;

    public Task WatchAsync() => Task.WhenAll(_resources.Select(
        static resource => resource.Value.Watch.CreateAsync(_ => Watch(resource.Key), watchers: 1)));

    /// <summary>Waits until a number of further events of a resource have arrived.</summary>
    public Task ReceiveAsync(string resource, int events) => _resources[resource].Watch.ReceiveAsync(events, null);

    /// <summary>Writes an object that must have the given revision, and passes on its new revision.</summary>
    public void Update(string resource, int number, long revision, Action<long> updated) =>
        Call(resource, Txn, KubernetesObjects.Update(resource, number, revision, _pod), response => updated(
            ProtoReader.NumberIn(response, TxnResponse.SucceededFieldNumber) != 0
                ? RevisionOf(response)
                : throw new InvalidDataException($"{Key(resource, number).ToStringUtf8()} was not at {revision}")));

    /// <summary>Reads a pod, calls <paramref name="read"/>, and then writes the pod.</summary>
    public void UpdatePod(int number, Action read, Action<long> updated) =>
        Call(Pods, Range, new RangeRequest { Key = Key(Pods, number) }, response =>
        {
            read();
            ReadOnlySpan<byte> pod = LastField(response, RangeResponse.KvsFieldNumber);
            Update(Pods, number, (long)ProtoReader.NumberIn(pod, KeyValue.ModRevisionFieldNumber), updated);
        });

    /// <summary>Reads a page of pods, and passes on the request for the next page, if there is one.</summary>
    public void ListPods(RangeRequest page, Action<RangeRequest?> listed) => Call(Pods, Range, page, response =>
    {
        ReadOnlySpan<byte> last = LastField(LastField(response, RangeResponse.KvsFieldNumber), KeyValue.KeyFieldNumber);
        long revision = page.Revision > 0 ? page.Revision : RevisionOf(response);
        listed(ProtoReader.NumberIn(response, RangeResponse.MoreFieldNumber) != 0
            ? new RangeRequest(page) { Key = ByteString.CopyFrom([.. last, 0]), Revision = revision }
            : null);
    });

    /// <summary>Reads a page of pods and all that follow it, without a pause.</summary>
    public void ListAllPods(RangeRequest? page, Action listed)
    {
        if (page is null)
        {
            listed();
            return;
        }

        ListPods(page, next => ListAllPods(next, listed));
    }

    /// <summary>Reads the same pods as <see cref="ListAllPods"/> with a single <c>RangeStream</c> call.</summary>
    public void StreamPods(RangeRequest page, Action listed)
    {
        Interlocked.Increment(ref _inFlight);
        _resources[Pods].Unsent.Enqueue(new Request(RangeStream, new RangeRequest(page) { Limit = 0 }, chunk =>
        {
            // Only the last chunk has a revision.
            if (RevisionOf(LastField(chunk, RangeStreamResponse.RangeResponseFieldNumber)) > 0)
            {
                listed();
                Interlocked.Decrement(ref _inFlight);
            }
        }));
    }

    /// <summary>Sends the calls that were started, as far as flow control allows.</summary>
    /// <exception cref="InvalidOperationException">A call or a watch has failed.</exception>
    public void Flush()
    {
        foreach ((string name, Resource resource) in _resources)
        {
            if (resource.Connection.Failure is { } failure)
            {
                throw new InvalidOperationException($"the connection for {name} failed: {failure}");
            }

            while (resource.Connection.HasRoom && resource.Unsent.TryDequeue(out Request request))
            {
                resource.Connection.Call(request.Path, request.Message, request.Received);
            }

            resource.Connection.Flush();
        }
    }

    public void Dispose()
    {
        foreach (Resource resource in _resources.Values)
        {
            resource.Connection.Dispose();
        }
    }

    private static long RevisionOf(ReadOnlySpan<byte> response) => (long)ProtoReader.NumberIn(
        LastField(response, TxnResponse.HeaderFieldNumber), ResponseHeader.RevisionFieldNumber);

    private static ReadOnlySpan<byte> LastField(ReadOnlySpan<byte> message, int field)
    {
        ReadOnlySpan<byte> found = default;
        var reader = new ProtoReader(message);
        while (reader.Next())
        {
            if (reader.Field == field)
            {
                found = reader.Bytes();
            }
            else
            {
                reader.Skip();
            }
        }

        return found;
    }

    private void Call(string resource, string path, IMessage message, BulkStream.Receiver received)
    {
        Interlocked.Increment(ref _inFlight);
        _resources[resource].Unsent.Enqueue(new Request(path, message, response =>
        {
            received(response);
            Interlocked.Decrement(ref _inFlight);
        }));
    }

    private readonly record struct Request(string Path, IMessage Message, BulkStream.Receiver Received);

    private sealed record Resource(BulkConnection Connection, WatchStream Watch)
    {
        public ConcurrentQueue<Request> Unsent { get; } = new();
    }
}
