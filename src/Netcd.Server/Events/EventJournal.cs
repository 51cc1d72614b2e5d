using Netcd.Protocol.Sharing;

namespace Netcd.Server.Events;

/// <summary>Keeps the newest events of the cluster in memory. Thread-safe.</summary>
internal sealed class EventJournal(TimeProvider clock)
{
    public const int Capacity = 256;

    private readonly Lock _gate = new();
    private readonly Queue<ClusterEvent> _events = [];
    private long _since = clock.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Whether the member was repairing its database when it last started within this process.</summary>
    public bool WasRepairing { get; set; }

    public void Add(string kind, ulong memberId, string memberName, string text)
    {
        lock (_gate)
        {
            _since = _events.Count == Capacity ? _events.Dequeue().UnixMilliseconds : _since;
            _events.Enqueue(new ClusterEvent
            {
                UnixMilliseconds = clock.GetUtcNow().ToUnixTimeMilliseconds(),
                Kind = kind,
                MemberId = memberId,
                MemberName = memberName,
                Text = text,
            });
        }
    }

    public RecentEvents Read()
    {
        lock (_gate)
        {
            return new RecentEvents { SinceUnixMilliseconds = _since, Events = { _events } };
        }
    }
}
