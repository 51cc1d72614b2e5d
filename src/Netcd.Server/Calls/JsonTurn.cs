using System.Collections.Concurrent;
using System.Globalization;
using System.Security.Cryptography;
using Netcd.Core.Runtime.Scheduling;
using Netcd.Core.State.Mvcc;
using Netcd.Protocol.Errors;
using Netcd.Rpc;
using Netcd.Rpc.Calls;

namespace Netcd.Server.Calls;

/// <summary>The turn in which a large range is sent to the JSON gateway and converted. Thread-safe.</summary>
/// <remarks>
/// The gRPC call takes the turn, because it knows the size before the response fills any buffers. The gateway ends the
/// turn, because it knows whether the client is reading.
/// </remarks>
internal sealed class JsonTurn : IDisposable
{
    // Converting a key takes about as long as converting this much of a value.
    private const int BytesPerKey = 1024;
    private const int SmallestPair = 32;
    private const int SmallResponse = 16 << 10;

    // The name is random, so that no client can set it.
    private static readonly string Name = "netcd-turn-" + RandomNumberGenerator.GetHexString(16, lowercase: true);
    private static readonly ConcurrentDictionary<string, ResourcePool.Reservation?> Open = new(StringComparer.Ordinal);
    private static long _lastId;

    private readonly string _id = Interlocked.Increment(ref _lastId).ToString(CultureInfo.InvariantCulture);

    /// <summary>Asks for a turn in the metadata of a call.</summary>
    public JsonTurn(List<KeyValuePair<string, string>> metadata)
    {
        Open[_id] = null;
        metadata.Add(new(Name, _id));
    }

    /// <summary>Whether the call has taken the turn, and the gateway has not ended it.</summary>
    public bool IsHeld => Open.GetValueOrDefault(_id) is not null;

    /// <summary>Waits for the turn of a call, if it has asked for one.</summary>
    /// <param name="pool">Hands out the turns.</param>
    /// <param name="call">The call.</param>
    /// <param name="origin">Its origin.</param>
    /// <param name="rest">The stored part of the response.</param>
    /// <param name="size">The size of the response.</param>
    /// <param name="held">The bytes of it that are in memory.</param>
    /// <exception cref="RpcException">The queue is full, or the caller has left.</exception>
    public static async ValueTask TakeAsync(
        ResourcePool pool, RpcCall call, RequestOrigin origin, RangeRest rest, long size, int held)
    {
        // A write must not be refused after it was applied, and reserved memory must not stay taken in this queue.
        if (rest.IsOfWrite || rest.Memory is not null || size < SmallResponse || call.GetMetadata(Name) is not { } id)
        {
            return;
        }

        long work = size + (Math.Min(rest.Count, size / SmallestPair) * BytesPerKey);
        ResourcePool.Reservation turn = await pool.ReserveAsync(
            origin, origin.FlowOf(), Math.Min(work, RequestScheduler.LargestConversion), held, cost: work);
        if (!Open.TryUpdate(id, turn, null))
        {
            turn.Dispose();
        }

        if (turn.Error != EtcdError.None)
        {
            throw new RpcException((RpcStatusCode)turn.Error.Code(), turn.Error.Message());
        }
    }

    /// <summary>Ends the turn, even if the call has not taken it yet.</summary>
    public void Dispose()
    {
        Open.TryRemove(_id, out ResourcePool.Reservation? turn);
        turn?.Dispose();
    }
}
