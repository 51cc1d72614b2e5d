using System.Collections.Immutable;
using System.Net;
using System.Text;
using Netcd.Core.Replication.Peers;

namespace Netcd.Server.Peers.Calls;

/// <summary>A whole answer of another member.</summary>
/// <param name="Status">Status of the response.</param>
/// <param name="ClusterId">The cluster it says it belongs to, in hex; may be empty.</param>
/// <param name="Body">Its body.</param>
internal sealed record PeerCallResponse(HttpStatusCode Status, string ClusterId, byte[] Body)
{
    private const int ShownText = 256;

    /// <summary>The oldest revision that an <c>etcdctl backup</c> needs from the member, or null for none.</summary>
    public long? BackupPosition { get; init; }

    /// <summary>The digest of users and roles that accompanies a fingerprint, or 0.</summary>
    public long AccessDigest { get; init; }

    /// <summary>The standing that the member reports for its member list.</summary>
    public PeerStanding Standing { get; init; }

    /// <inheritdoc cref="PeerMembers.HasCommitted"/>
    public bool HasCommitted { get; init; }

    /// <inheritdoc cref="PeerMembers.HasData"/>
    public bool? HasData { get; init; }

    /// <inheritdoc cref="PeerMembers.Origin"/>
    public ulong? Origin { get; init; }

    /// <inheritdoc cref="PeerMembers.Started"/>
    public ImmutableSortedSet<ulong> Started { get; init; } = [];

    /// <summary>The member's part in a takeover, or null if it reports none.</summary>
    public TakeoverReport? Takeover { get; init; }

    /// <summary>The body as text.</summary>
    public string Text => Encoding.UTF8.GetString(Body);

    /// <summary>The result for an answer that nothing can be made of.</summary>
    public PeerResult<T> Unexpected<T>() =>
        PeerResult<T>.NoAnswer($"unknown error: status {(int)Status}: {Text[..Math.Min(Text.Length, ShownText)].TrimEnd('\n')}");
}
