using Netcd.Core.Api;
using Netcd.Diagnosis.Sharing;
using Netcd.Server.Grpc;
using Netcd.Server.Sharing;
using Netcd.WebConsole.Cluster;

namespace Netcd.Server.WebConsole;

/// <summary>What this member tells its console and no call of etcd does. Notes from its start on which revision was made when. Thread-safe.</summary>
internal sealed class MemberInsight : IMemberInsight, IDisposable
{
    /// <summary>A week and more at one note each ten seconds; then every second note goes.</summary>
    private const int MostNotes = 65_536;
    private const int MaxClients = 20;
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly RecentCalls _calls;
    private readonly HeaderSource _member;
    private readonly AuthApi _auth;
    private readonly WatchApi _watches;
    private readonly TimeProvider _clock;
    private readonly ITimer _timer;
    private readonly Lock _lock = new();
    private readonly List<(long Revision, DateTimeOffset At)> _notes = [];

    public MemberInsight(RecentCalls calls, HeaderSource member, AuthApi auth, WatchApi watches, TimeProvider clock)
    {
        _calls = calls;
        _member = member;
        _auth = auth;
        _watches = watches;
        _clock = clock;
        _timer = clock.CreateTimer(static state => ((MemberInsight)state!).Note(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    /// <inheritdoc/>
    public IReadOnlyList<SlowCall> SlowCalls => _calls.SlowCalls;

    /// <inheritdoc/>
    public IReadOnlyList<ClientLoad> Clients =>
    [
        .. LoadRanking.Group(Meter.Recent(), "client").Take(MaxClients).Select(static c =>
            new ClientLoad(c.Address, c.User.Length > 0 ? c.User : null, c.Requests, c.ReadBytes + c.WrittenBytes)),
    ];

    /// <summary>Measures the clients of this member.</summary>
    public required LoadMeter Meter { get; init; }

    /// <inheritdoc/>
    public bool AsksForUsers => _auth.View.IsEnabled;

    /// <inheritdoc/>
    public int WatchersOf(ReadOnlySpan<byte> key) => _watches.CountOf(key);

    /// <inheritdoc/>
    public DateTimeOffset? TimeOf(long revision)
    {
        lock (_lock)
        {
            if (_notes.Count == 0)
            {
                return null;
            }

            Note();
            int index = _notes.BinarySearch((revision, default), Comparer<(long Revision, DateTimeOffset At)>.Create(static (a, b) => a.Revision.CompareTo(b.Revision)));
            index = index < 0 ? ~index : index;

            // What was there at the first note is older than this process.
            return index == 0 || index == _notes.Count ? null : _notes[index].At;
        }
    }

    /// <summary>Begins to note times. What the member has by now it may have read from its log, so nobody knows when it was made.</summary>
    public void Begin()
    {
        Note();
        _timer.Change(Interval, Interval);
    }

    /// <inheritdoc/>
    public void Dispose() => _timer.Dispose();

    private void Note()
    {
        long revision = _member.Revision;
        lock (_lock)
        {
            if (_notes.Count > 0 && _notes[^1].Revision >= revision)
            {
                return;
            }

            _notes.Add((revision, _clock.GetUtcNow()));
            if (_notes.Count > MostNotes)
            {
                int i = 0;
                _notes.RemoveAll(_ => i++ % 2 == 1 && i < MostNotes);
            }
        }
    }
}
