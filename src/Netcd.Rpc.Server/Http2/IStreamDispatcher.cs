namespace Netcd.Rpc.Http2;

/// <summary>What is above an HTTP/2 connection: decides who answers a request and on which thread. One per connection.</summary>
internal interface IStreamDispatcher
{
    /// <summary>The budget that the connection shares with the others of its server.</summary>
    OutputBudget Output => new();

    /// <summary>The lane in which the connections of the server continue when they have used up a time slice.</summary>
    BurstLane Bursts => new(threads: 1);

    /// <summary>Ends when all requests are answered. Until then the connection sends nothing, so that its client does not take it for usable.</summary>
    Task Opened { get; }

    /// <summary>Starts the handler of a request, whose headers are there. Called by the connection's loop, which goes on when this returns.</summary>
    void Start(Http2Stream stream);

    /// <summary>Runs the handler of a request that was left to a pool thread.</summary>
    void Run(Http2Stream stream);
}
