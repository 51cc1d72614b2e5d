using System.Collections.Concurrent;
using Netcd.Core.Membership;
using Netcd.Core.State.Membership;

namespace Netcd.Core.Replication.Peers;

/// <summary>
/// The server versions of the other members: they name them whenever they connect, and who has not done so is asked once. Thread-safe.
/// </summary>
internal sealed class PeerReleases(ClusterMembership membership, IPeerCalls calls)
{
    private const int MaxSenders = 1000;

    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<ulong, EtcdVersion> _named = new();
    private readonly ConcurrentDictionary<ulong, Task> _asked = new();
    private readonly ConcurrentDictionary<ulong, PeerProgram> _programs = new();
    private readonly ConcurrentDictionary<ulong, bool> _appliesRaises = new();

    /// <summary>Returns the program that a member ran when it last connected.</summary>
    internal PeerProgram ProgramOf(ulong id) => _programs.GetValueOrDefault(id);

    /// <summary>Records the program of a sender, which can connect before its addition is replayed here.</summary>
    internal void LearnProgram(ulong id, PeerProgram program)
    {
        if (_programs.Count < MaxSenders || membership.View.Find(id) is not null)
        {
            _programs[id] = program;
        }
    }

    /// <summary>Returns whether a member applies raises of the revision, or null if it has not connected.</summary>
    internal bool? AppliesRaises(ulong id) => _appliesRaises.TryGetValue(id, out bool applies) ? applies : null;

    /// <summary>Records whether a sender applies raises of the revision.</summary>
    internal void LearnRaises(ulong id, bool isSupported)
    {
        if (_appliesRaises.Count < MaxSenders || membership.View.Find(id) is not null)
        {
            _appliesRaises[id] = isSupported;
        }
    }

    /// <summary>A member says what it is; anybody else is ignored.</summary>
    /// <param name="id">The member.</param>
    /// <param name="version">Its server version.</param>
    public void Learn(ulong id, EtcdVersion version)
    {
        if (membership.View.Find(id) is not null)
        {
            _named[id] = version;
        }
    }

    /// <summary>Returns whether every other member ran netcd when it last connected.</summary>
    internal bool AllRunNetcd() => membership.View.Members.All(
        member => member.Id == membership.LocalId || ProgramOf(member.Id) == PeerProgram.Netcd);

    /// <summary>Whether a member is known to run this version or a newer one.</summary>
    public bool AnySince(EtcdVersion version)
    {
        foreach (Member member in membership.View.Members)
        {
            if (_named.TryGetValue(member.Id, out EtcdVersion named) && named.ToCluster() >= version)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Whether every other member is known to run this version or a newer one.</summary>
    /// <param name="version">For example 3.5.0.</param>
    /// <param name="isAnyOlder">Whether one is known to run an older one.</param>
    public bool AllSince(EtcdVersion version, out bool isAnyOlder)
    {
        isAnyOlder = false;
        bool all = membership.View.Find(membership.LocalId) is not null;
        foreach (Member member in membership.View.Members)
        {
            if (member.Id != membership.LocalId)
            {
                bool isKnown = _named.TryGetValue(member.Id, out EtcdVersion named);
                isAnyOlder |= isKnown && named.ToCluster() < version;
                all &= isKnown && named.ToCluster() >= version;
            }
        }

        return all;
    }

    /// <summary>Returns the patch release of the members that run etcd 3.4, or null if there can be none.</summary>
    /// <remarks>Until one of them has connected, this assumes the release that Debian 12 ships.</remarks>
    public long? Etcd34Patch() =>
        membership.View is { ClusterVersion: { Major: 3, Minor: 4 }, Members.Length: > 1 } view
            ? view.Members.Select(member => _named.GetValueOrDefault(member.Id))
                .Max(static version => version is { Major: 3, Minor: 4 } ? (long?)version.Patch : null) ?? 23
            : null;

    /// <summary>Those that did not answer are asked again.</summary>
    public void ForgetSilent()
    {
        foreach ((ulong id, Task asked) in _asked)
        {
            if (asked.IsCompleted && !_named.ContainsKey(id))
            {
                _asked.TryRemove(id, out _);
            }
        }
    }

    /// <summary>Ends when every other member has named its version or did not answer when it was asked.</summary>
    public ValueTask WhenAskedAsync()
    {
        List<Task>? waits = null;
        foreach (Member member in membership.View.Members)
        {
            if (member.Id != membership.LocalId && !_named.ContainsKey(member.Id)
                && _asked.GetOrAdd(member.Id, static (_, ask) => ask.Releases.AskAsync(ask.Member), (Releases: this, Member: member)) is { IsCompleted: false } wait)
            {
                (waits ??= []).Add(wait);
            }
        }

        return waits is null ? default : new(Task.WhenAll(waits));
    }

    private async Task AskAsync(Member member)
    {
        PeerResult<PeerVersions> answer = await PeerSurvey.AskAsync(member, url => calls.GetVersionsAsync(url, LongestWait, default));
        if (answer.Succeeded && EtcdVersion.TryParse(answer.Value!.Server, out EtcdVersion version))
        {
            _named.TryAdd(member.Id, version);
        }
    }
}
