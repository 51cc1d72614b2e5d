using System.Collections.Immutable;
using Netcd.Core.Bootstrap;
using Netcd.Core.State.Membership;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Duties.Integrity;

/// <summary>
/// The members whose keys differed from those of the majority. They are kept in a marker, because a member that
/// restarts with a damaged database cannot repeat the comparison. Thread-safe.
/// </summary>
internal sealed class DivergentMembers
{
    /// <summary>Takes the place of the IDs if no majority agreed.</summary>
    public const string Unknown = "0";

    private readonly Lock _gate = new();
    private readonly Markers _markers;
    private readonly ILog _log;
    private string[] _byHash = [];
    private Difference[] _byFingerprint = [];
    private volatile string[] _ids = [];

    public DivergentMembers(Markers markers, ILog log)
    {
        (_markers, _log) = (markers, log);
        string[] lines = markers[Marker.Divergent];
        Set([.. lines.Where(static id => MemberIds.TryParse(id, out _))],
            [.. lines.Select(Difference.Parse).OfType<Difference>()]);
    }

    /// <summary>The hexadecimal IDs, or <see cref="Unknown"/>.</summary>
    public IReadOnlyList<string> Ids => _ids;

    /// <summary>What the comparison of fingerprints has found.</summary>
    public ImmutableArray<Difference> Differences => [.. Volatile.Read(ref _byFingerprint)];

    /// <summary>Whether members are known to differ, but no majority has agreed.</summary>
    public bool IsUndecided => _ids is [.., Unknown];

    /// <summary>Returns whether a member is known to differ.</summary>
    public bool Contains(ulong id) => _ids is { Length: > 0 } ids && ids.Contains(MemberIds.ToText(id));

    /// <summary>Returns whether a majority of the voters had another hash than a member.</summary>
    public bool IsOutvotedByHash(ulong id) => Volatile.Read(ref _byHash).Contains(MemberIds.ToText(id));

    /// <summary>Takes a comparison of hashes. Silence clears no finding, so an incomplete one only adds.</summary>
    public void Update(string[] differing, bool isComplete)
    {
        lock (_gate)
        {
            string[] ids = isComplete ? differing : [.. _byHash.Union(differing)];
            ids = ids.Length > 1 ? [.. ids.Where(static id => id != Unknown)] : ids;
            if (!ids.SequenceEqual(_byHash))
            {
                Save(ids, _byFingerprint);
            }
        }
    }

    /// <summary>Takes the differences between fingerprints that now stand.</summary>
    public void Update(ImmutableArray<Difference> differences)
    {
        lock (_gate)
        {
            Save(_byHash, [.. differences]);
        }
    }

    /// <summary>Drops the findings about a member whose database is being replaced.</summary>
    public void Forget(ulong id)
    {
        lock (_gate)
        {
            if (Contains(id))
            {
                Save([.. _byHash.Except([MemberIds.ToText(id)])], [.. _byFingerprint.Where(each => each.Member != id)]);
            }
        }
    }

    private void Set(string[] byHash, Difference[] byFingerprint)
    {
        (_byHash, _byFingerprint) = (byHash, byFingerprint);
        _ids =
        [
            .. byFingerprint.Select(static each => each.IsOutvoted ? MemberIds.ToText(each.Member) : Unknown)
                .Union(byHash).OrderBy(static id => id == Unknown),
        ];
    }

    private void Save(string[] byHash, Difference[] byFingerprint)
    {
        Set(byHash, byFingerprint);
        try
        {
            _markers.Write(Marker.Divergent, [.. byHash, .. byFingerprint.Select(static each => each.ToLine())]);
        }
        catch (IOException e)
        {
            _log.Warn("failed to keep the list of divergent members across a restart", [("error", e.Message)]);
        }
    }
}
