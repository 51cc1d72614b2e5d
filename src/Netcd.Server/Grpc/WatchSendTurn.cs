using Netcd.Core.State.Watch;

namespace Netcd.Server.Grpc;

/// <summary>What was written to a watch stream in one go, counted for <see cref="WatchSendMetrics"/>.</summary>
/// <param name="started">Time stamp of its beginning.</param>
internal struct WatchSendTurn(long started)
{
    /// <summary>Time stamp of its beginning.</summary>
    public readonly long Started => started;

    /// <summary>Responses with events.</summary>
    public int Events { get; private set; }

    /// <summary>Events in all of them together.</summary>
    public long EventCount { get; private set; }

    /// <summary>Answers to requests of the client.</summary>
    public int Answers { get; private set; }

    /// <summary>Notifications of progress.</summary>
    public int Progress { get; private set; }

    /// <summary>Counts a message.</summary>
    public void Add(in WatchMessage message)
    {
        if (message.EventCount > 0)
        {
            Events += message.Responses;
            EventCount += (long)message.Responses * message.EventCount;
        }
        else if (message.IsAnswer)
        {
            Answers += message.Responses;
        }
        else
        {
            Progress += message.Responses;
        }
    }
}
