using System.Text.Json;

namespace Netcd.Diagnosis.Answers;

/// <summary>The cluster at a glance.</summary>
/// <param name="State"><c>healthy</c>, <c>degraded</c>, <c>down</c> (no writes) or <c>unknown</c>.</param>
/// <param name="Sentence">The same for people.</param>
/// <param name="CanFail">How many more voting members may fail.</param>
/// <param name="Next">What to do first; null: nothing.</param>
/// <param name="Revision">Newest revision of the keys; 0: not known.</param>
/// <param name="Keys">Number of keys; null: not told.</param>
/// <param name="Members">In the order of their names.</param>
/// <param name="Risks">The worst first.</param>
/// <param name="At">When it was sampled, in Unix milliseconds.</param>
internal sealed record OverviewAnswer(
    string State, string Sentence, int CanFail, NextStep? Next, long Revision, long? Keys, IReadOnlyList<MemberAnswer> Members, IReadOnlyList<RiskAnswer> Risks, long At) : IAnswer
{
    /// <summary>The state of the backups, or null if the viewer may not see it.</summary>
    public BackupAnswer? Backup { get; init; }

    /// <summary>Says when the members last agreed on their keys, and which could not be compared, or is null.</summary>
    public string? Agreement { get; init; }

    /// <summary>The recent events, or null if no member has reported them.</summary>
    public EventList? Recent { get; init; }

    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json
        .Put("state", State)
        .Put("sentence", Sentence)
        .Put("canFail", CanFail)
        .Put("next", Next)
        .Put("revision", Revision)
        .Put("keys", Keys)
        .Put("members", Members)
        .Put("risks", Risks)
        .Put("backup", Backup)
        .Put("agreement", Agreement)
        .Put("events", Recent?.Events)
        .Put("eventsSince", Recent?.Since)
        .Put("at", At);
}

/// <summary>The state of the continuous backups.</summary>
/// <param name="State"><c>running</c>, <c>starting</c>, <c>failing</c>, <c>none</c> or <c>unknown</c>.</param>
/// <param name="Text">The state in words.</param>
/// <param name="Revision">The newest revision that can be restored, or null.</param>
/// <param name="At">When a backup or snapshot was last saved, in Unix milliseconds, or null.</param>
internal sealed record BackupAnswer(string State, string Text, long? Revision, long? At) : IAnswer
{
    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) =>
        json.Put("state", State).Put("text", Text).Put("revision", Revision).Put("at", At);
}

/// <summary>What to do.</summary>
/// <param name="Text">A sentence.</param>
/// <param name="Command">A command to copy; null: there is none.</param>
internal sealed record NextStep(string Text, string? Command) : IAnswer
{
    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json.Put("text", Text).Put("command", Command);
}

/// <summary>One member.</summary>
/// <param name="Id">Hexadecimal.</param>
/// <param name="Name">Its name; empty: it has not started yet.</param>
/// <param name="State"><c>ok</c>, <c>slow</c>, <c>faulty</c>, <c>down</c> or <c>unknown</c>.</param>
internal sealed record MemberAnswer(string Id, string Name, string State) : IAnswer
{
    /// <summary>Whether it leads.</summary>
    public bool IsLeader { get; init; }

    /// <summary>Its <c>--leader-priority</c>, or null if that is not known.</summary>
    public long? LeaderPriority { get; init; }

    /// <summary>Whether it only listens and has no vote.</summary>
    public bool IsLearner { get; init; }

    /// <summary>Release of etcd; null: not known.</summary>
    public string? Version { get; init; }

    /// <summary>Its release of netcd, an empty string for etcd, or null if that is not known.</summary>
    public string? Release { get; init; }

    /// <summary>Where clients reach it.</summary>
    public IReadOnlyList<string> ClientUrls { get; init; } = [];

    /// <summary>Size of the database file in bytes.</summary>
    public long? DbSize { get; init; }

    /// <summary>Bytes of it in use.</summary>
    public long? DbSizeInUse { get; init; }

    /// <summary>Size at which writes end, in bytes.</summary>
    public long? DbQuota { get; init; }

    /// <summary>Term of the election that it knows.</summary>
    public long? RaftTerm { get; init; }

    /// <summary>Last entry of its log.</summary>
    public long? RaftIndex { get; init; }

    /// <summary>Entries that the most advanced member has applied and this one has not.</summary>
    public long? Lag { get; init; }

    /// <summary>Time until it answered.</summary>
    public double? RoundTripMs { get; init; }

    /// <summary>Time that a sync of its log to disk takes, on average since the last look.</summary>
    public double? SyncMs { get; init; }

    /// <summary>When it answered last, in Unix milliseconds; null: not since the console looks.</summary>
    public long? LastSeen { get; init; }

    /// <summary>What is wrong with it.</summary>
    public IReadOnlyList<string> Errors { get; init; } = [];

    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json
        .Put("id", Id)
        .Put("name", Name)
        .Put("state", State)
        .Put("isLeader", IsLeader)
        .Put("leaderPriority", LeaderPriority)
        .Put("isLearner", IsLearner)
        .Put("version", Version)
        .Put("release", Release)
        .Put("clientUrls", ClientUrls)
        .Put("dbSize", DbSize)
        .Put("dbSizeInUse", DbSizeInUse)
        .Put("dbQuota", DbQuota)
        .Put("raftTerm", RaftTerm)
        .Put("raftIndex", RaftIndex)
        .Put("lag", Lag)
        .Put("roundTripMs", RoundTripMs)
        .Put("syncMs", SyncMs)
        .Put("lastSeen", LastSeen)
        .Put("errors", Errors);
}

/// <summary>Something that will hurt, or already does.</summary>
/// <param name="Severity"><c>critical</c>, <c>warning</c> or <c>info</c>.</param>
/// <param name="Title">What.</param>
/// <param name="Reason">Why, and what follows.</param>
/// <param name="Command">A command to copy; null: there is none.</param>
/// <param name="Member">Name of the member it is about; null: the cluster.</param>
internal sealed record RiskAnswer(string Severity, string Title, string Reason, string? Command = null, string? Member = null) : IAnswer
{
    /// <summary>The view of the console that shows more, such as <c>live/largest</c>, or null.</summary>
    public string? View { get; init; }

    /// <inheritdoc/>
    public void WriteTo(Utf8JsonWriter json) => json.Put("severity", Severity).Put("title", Title).Put("reason", Reason).Put("command", Command).Put("member", Member)
        .Put("view", View);
}
