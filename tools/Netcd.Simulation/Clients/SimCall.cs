using Netcd.Core.Runtime.Scheduling;
using Netcd.Protocol.Errors;

namespace Netcd.Simulation.Clients;

/// <summary>One simulated call, as the scheduler of its member sees it.</summary>
/// <param name="client">The name of its client. <c>a:1</c> names a connection of <c>a</c>.</param>
internal sealed class SimCall(string client) : ICallInspector
{
    /// <summary>A request above this size is an upload. It is small because simulated heaps are.</summary>
    public const int LargeRequest = 2000;

    private const int Parts = 4;

    private bool _wasRefused;

    /// <summary>How long the client takes to send a large request.</summary>
    public TimeSpan SendTime { get; init; }

    /// <summary>Whether the member knows that nobody waits for the response.</summary>
    public bool HasEnded { get; set; }

    public RequestOrigin Origin => new(this, this);

    public Flow FlowOf(object call) => new(client.Split(':')[0], client, "");

    public bool IsGone(object call) => HasEnded;

    public Task? WaitForReader(object call) => null;

    /// <summary>Receives a large request as the gRPC server does, and then serves it.</summary>
    public async ValueTask<Answer> UploadAsync(RequestScheduler scheduler, int bytes, Func<ValueTask<Answer>> serve)
    {
        using var upload = new Upload(
            scheduler, scheduler.Uploads, Origin, FlowOf(this), ran => (HasEnded, _wasRefused) = (true, !ran));
        EtcdError error = await upload.BeginAsync(bytes);
        for (int part = 1; part <= Parts && error == EtcdError.None && !HasEnded; part++)
        {
            await Task.Delay(SendTime / Parts, scheduler.World.Clock);
            upload.OnArrived(bytes * part / Parts);
        }

        // Every other size stands for a request that must be decoded.
        error = error == EtcdError.None ? await upload.CompleteAsync(bytes % 2 * bytes) : error;
        Answer answer = error == EtcdError.None ? await serve() : new Answer(error, 0);

        // The client has been told that the request had no effect, and the checker verifies that.
        return _wasRefused ? new Answer(EtcdError.TooManyRequests, 0) : answer;
    }
}
