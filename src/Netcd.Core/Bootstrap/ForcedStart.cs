using Netcd.Primitives;
using Netcd.Storage.Disk;

namespace Netcd.Core.Bootstrap;

/// <summary>
/// Records in <c>member/forced</c> that the last start had <c>--force-new-cluster</c>. If the flag is still there when
/// the member has peers again, it was forgotten, and would split the cluster.
/// </summary>
internal sealed class ForcedStart(IDisk disk, MemberOptions options)
{
    private readonly SideFile _file = new(disk, options.DataDirectory, "forced");

    /// <summary>Returns the refusal for a member with peers, or null if the flag is absent or was set anew.</summary>
    public string? FindRefusal() => options.ForceNewCluster && _file.Read().Length > 0
        ? "--force-new-cluster has been set since the last start, and this member has peers now, so it would split the "
            + "cluster. Remove --force-new-cluster from its settings. If the other members are really lost, run "
            + $"`rm {ShellText.Path(_file.Path)}` and start it again"
        : null;

    /// <summary>Records a start, after its changes to the WAL are durable.</summary>
    public void OnStarted()
    {
        if (options.ForceNewCluster)
        {
            _file.Write(["the last start was with --force-new-cluster"]);
        }
        else
        {
            _file.Delete();
        }
    }
}
