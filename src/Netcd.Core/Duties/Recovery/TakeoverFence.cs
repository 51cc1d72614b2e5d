using System.Collections.Immutable;
using Netcd.Core.Bootstrap;
using Netcd.Core.Replication.Consensus;
using Netcd.Core.Runtime.World;
using Netcd.Core.State.Membership;
using Netcd.Raft;

namespace Netcd.Core.Duties.Recovery;

/// <summary>Keeps a member out of the old configuration during and after a takeover. Thread-safe.</summary>
/// <remarks>
/// Invariant: while a survivor negotiates, it hears no member, so its log stays as it was at startup. Until it has
/// applied the removal of the lost members, it hears none of those and wins no election. Calls that write must not
/// overlap.
/// </remarks>
internal sealed class TakeoverFence
{
    private readonly MemberEnvironment _environment;
    private readonly Markers _markers;
    private readonly ImmutableSortedSet<ulong> _named;
    private readonly string _request;
    private volatile TakeoverRecord _record;
    private volatile string? _refusal;
    private volatile ImmutableSortedSet<ulong> _lost;
    private volatile bool _isDecided;

    /// <summary>Combines the records with <c>--take-over-from</c>.</summary>
    /// <exception cref="IOException">The disk failed.</exception>
    public TakeoverFence(MemberEnvironment environment)
    {
        (_environment, _record) = (environment, environment.Files.Takeover);
        MemberOptions options = environment.Options;
        _markers = environment.Files.Markers;

        // Another spelling of the same IDs is the same request.
        string ids = options.TakeOverFrom.ReplaceLineEndings(" ");
        _request = (MemberIds.TryParseAll(options.TakeOverFrom, out _named) ? MemberIds.ToList(_named) : ids)
            + (options.TakeOverAcceptsLoss ? ";accept-loss" : ";");
        if (ids.Length > 0 && _markers[Marker.TakeoverRefused].FirstOrDefault() != _request)
        {
            _markers.Delete(Marker.TakeoverRefused);
        }

        _refusal = _markers[Marker.TakeoverRefused].LastOrDefault();
        _lost = _refusal is null ? _record.Lost.Union(_named) : _record.Lost;
    }

    /// <summary>The members whose messages are dropped.</summary>
    public ImmutableSortedSet<ulong> Lost => _lost;

    /// <summary>The lost members that are recorded durably.</summary>
    public ImmutableSortedSet<ulong> Recorded => _record.Lost;

    /// <summary>Whether all lost members are recorded durably.</summary>
    public bool IsRecorded => Recorded.Count == Lost.Count;

    /// <summary>Whether the recorded fence may still be lifted if no survivor has won.</summary>
    public bool CanBeLifted => _record.Stage == TakeoverStage.Fenced;

    /// <summary>
    /// Why the current settings were refused, or null. A service manager restarts a member with the same flags, and
    /// that must not count as a new request: the operator has not accepted the loss of what was written since.
    /// </summary>
    public string? Refusal => _refusal;

    /// <summary>The file that the operator deletes to ask for the same takeover again.</summary>
    public string RefusalPath => _markers.PathOf(Marker.TakeoverRefused);

    /// <summary>Whether a lost member is still a member.</summary>
    public bool IsPending => Lost.Any(IsMember);

    /// <summary>Whether the flag names only members that were removed, as it does after a takeover.</summary>
    public bool IsFlagSpent => !_named.IsEmpty && _named.All(View.IsRemoved);

    private MembershipView View => _environment.Files.Membership.View;

    /// <summary>Returns whether Raft must not see a message.</summary>
    public bool Drops(in Message message) => !Lost.IsEmpty
        && (Lost.Contains(message.From) || Lost.Contains(MessageHints.OriginOf(message))
            || ((message.Type is MessageType.MsgVoteResp or MessageType.MsgPreVoteResp
                || (!_isDecided && _refusal is null)) && IsPending));

    /// <summary>Lets Raft hear the other survivors, because the negotiation is over.</summary>
    public void OnDecided() => _isDecided = true;

    /// <summary>Records the lost members durably.</summary>
    public Task RaiseAsync() => WriteAsync(
        new TakeoverRecord(Lost, Recorded.Any(IsMember) ? TakeoverStage.Extended : TakeoverStage.Fenced));

    /// <summary>Records the next stage durably.</summary>
    public Task RecordAsync(TakeoverStage stage) => WriteAsync(new(Recorded, stage));

    /// <summary>Records durably that the current settings are refused, and then ignores them.</summary>
    public async Task RefuseAsync(string reason)
    {
        await RunAsync(() => _markers.Write(Marker.TakeoverRefused, _request, reason));
        (_refusal, _lost) = (reason, Recorded);
    }

    /// <summary>Deletes the refusal, so that the same settings are a new request at a later start.</summary>
    public Task ForgetRefusalAsync() => RunAsync(() => _markers.Delete(Marker.TakeoverRefused));

    /// <summary>Returns to the old configuration. Members that earlier takeovers have removed stay ignored.</summary>
    public async Task LiftAsync()
    {
        await WriteAsync(new TakeoverRecord([.. Recorded.Where(View.IsRemoved)], TakeoverStage.Fenced));
        _lost = Recorded;
    }

    private bool IsMember(ulong id) => View.Find(id) is not null;

    private async Task WriteAsync(TakeoverRecord record)
    {
        await RunAsync(() => record.Write(_markers));
        _record = record;
    }

    private Task RunAsync(Action write) => _environment.World.RunAsync("takeover", write);
}
