using Netcd.Core.Bootstrap;
using Netcd.Core.Membership;
using Netcd.Storage.Disk;
using Netcd.Telemetry.Logging;

namespace Netcd.Core.Integrity;

/// <summary>
/// The members whose keys differed from those of the majority. They are kept in <c>member/divergent</c>, because a
/// member that restarts with a damaged database cannot repeat the comparison. Thread-safe.
/// </summary>
internal sealed class DivergentMembers
{
    /// <summary>Takes the place of the IDs if no majority agreed.</summary>
    public const string Unknown = "0";

    private readonly Lock _gate = new();
    private readonly SideFile _file;
    private readonly ILog _log;
    private volatile string[] _ids = [];

    public DivergentMembers(IDisk disk, string dataDirectory, ILog log)
    {
        (_file, _log) = (new SideFile(disk, dataDirectory, "divergent"), log);
        Try(() => _ids = [.. _file.Read().Where(static id => MemberIds.TryParse(id, out _))]);
    }

    /// <summary>The hexadecimal IDs, or <see cref="Unknown"/>.</summary>
    public IReadOnlyList<string> Ids => _ids;

    /// <summary>Whether members are known to differ, but no majority has agreed.</summary>
    public bool IsUndecided => _ids is [Unknown];

    /// <summary>Returns whether a member is known to differ.</summary>
    public bool Contains(ulong id) => _ids is { Length: > 0 } ids && ids.Contains(MemberIds.ToText(id));

    /// <summary>Takes the result of a comparison. Silence clears no finding, so an incomplete one only adds.</summary>
    public void Update(string[] differing, bool isComplete)
    {
        lock (_gate)
        {
            string[] ids = isComplete ? differing : [.. _ids.Union(differing)];
            ids = ids.Length > 1 ? [.. ids.Where(static id => id != Unknown)] : ids;
            if (!ids.SequenceEqual(_ids))
            {
                _ids = ids;
                Try(ids.Length > 0 ? () => _file.Write(ids) : _file.Delete);
            }
        }
    }

    private void Try(Action access)
    {
        try
        {
            access();
        }
        catch (IOException e)
        {
            _log.Warn("failed to keep the list of divergent members across a restart", [("error", e.Message)]);
        }
    }
}
