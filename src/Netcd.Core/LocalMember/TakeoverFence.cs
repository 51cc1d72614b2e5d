using System.Collections.Immutable;
using Netcd.Core.Bootstrap;
using Netcd.Core.Consensus;
using Netcd.Core.Membership;
using Netcd.Core.World;
using Netcd.Raft;

namespace Netcd.Core.LocalMember;

/// <summary>Keeps a member out of the old configuration during and after a takeover. Thread-safe.</summary>
/// <remarks>
/// Invariant: until a survivor has applied the removal of the lost members, it hears none of them and wins no election.
/// The only leader that it can follow is therefore one that has applied that removal, and its log stays as it was at
/// startup until then.
/// </remarks>
internal sealed class TakeoverFence
{
    private readonly MemberEnvironment _environment;
    private volatile TakeoverRecord _record;

    /// <summary>Combines the record with <c>--take-over-from</c>.</summary>
    public TakeoverFence(MemberEnvironment environment)
    {
        (_environment, _record) = (environment, environment.Files.Takeover);
        MemberIds.TryParseAll(environment.Options.TakeOverFrom, out ImmutableSortedSet<ulong> named);

        // Both sites may share one configuration, and a lost member must still be able to return with it.
        Lost = named.Contains(environment.Files.MemberId) ? _record.Lost : _record.Lost.Union(named);
        IsIsolated = _record.Stage == TakeoverStage.Snapshotting;
    }

    /// <summary>The members whose messages are dropped.</summary>
    public ImmutableSortedSet<ulong> Lost { get; }

    /// <summary>The lost members that are recorded durably.</summary>
    public ImmutableSortedSet<ulong> Recorded => _record.Lost;

    /// <summary>Whether the member must serve neither clients nor members, because its revision will jump.</summary>
    public bool IsIsolated { get; }

    /// <summary>Whether a lost member is still a member.</summary>
    public bool IsPending => Lost.Any(id => _environment.Files.Membership.View.Find(id) is not null);

    /// <summary>Returns whether Raft must not see a message.</summary>
    public bool Drops(in Message message) => !Lost.IsEmpty
        && (IsIsolated || Lost.Contains(message.From) || Lost.Contains(MessageHints.OriginOf(message))
            || (message.Type is MessageType.MsgVoteResp or MessageType.MsgPreVoteResp && IsPending));

    /// <summary>Records the lost members and the next stage durably. Calls must not overlap.</summary>
    public async Task RecordAsync(TakeoverStage stage, long revision = 0)
    {
        var record = new TakeoverRecord(Lost, stage, revision);
        SideFile file = TakeoverRecord.FileIn(_environment.World.Disk, _environment.Options.DataDirectory);
        _record = await _environment.World.RunAsync("takeover", () =>
        {
            record.Write(file);
            return record;
        });
    }
}
