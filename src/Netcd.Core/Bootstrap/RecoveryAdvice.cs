using Netcd.Core.State.Membership;
using Netcd.Primitives;
using Netcd.Storage;

namespace Netcd.Core.Bootstrap;

/// <summary>What an operator can do when the files of a member cannot be used as they are: the last sentences of each refusal.</summary>
/// <param name="databasePath">The member's database; null when there is none that holds anything.</param>
internal sealed class RecoveryAdvice(string? databasePath)
{
    /// <summary>The step that lets a member start without data. Its host adds the paths to such an error.</summary>
    public const string MoveAside = "move its data aside";

    /// <summary>How the data lives on as a cluster of its own.</summary>
    public string AsNewCluster => databasePath is null
        ? "restore a backup (`etcdutl snapshot restore`)"
        : "restore a backup, or create a new data directory from this database (`etcdutl snapshot restore "
          + $"{ShellText.Path(databasePath)} --skip-hash-check --data-dir NEW`)";

    /// <summary>Returns the advice for inspected files.</summary>
    public static RecoveryAdvice For(StartFacts facts) =>
        new(facts.Database.IsBlank ? null : facts.Options.DatabasePath);

    /// <summary>For a member of which nothing tells who else belongs to the cluster.</summary>
    public string Anywhere(string name) =>
        "Restore the missing files if you have them. Otherwise, if the cluster works without this member, "
        + $"{Replace("ID", name)}; if there are no other members, {AsNewCluster}";

    /// <summary>For a member whose log tells who else belongs to the cluster.</summary>
    /// <param name="self">Its id.</param>
    /// <param name="isAlone">Whether nobody does.</param>
    public string Of(ulong self, bool isAlone) => isAlone
        ? $"Restore the missing files if you have them. Otherwise, {AsNewCluster}"
        : "Restore the missing files if you have them. Otherwise, if the cluster works without this member, "
          + $"{Replace(MemberIds.ToText(self))}; if it does not, {AsNewCluster}";

    /// <summary>For a member that is known to the others and comes without any data.</summary>
    public static string AfterLoss(ulong self) =>
        "a member that has lost its votes and acknowledged entries cannot safely rejoin. Restore its data directory, "
        + $"or {Replace(MemberIds.ToText(self))}";

    /// <summary>Returns etcd's error for a member that is known to the others, with the remedy.</summary>
    public static string AlreadyBootstrapped(ulong self) =>
        $"member {MemberIds.ToText(self)} has already been bootstrapped: {AfterLoss(self)}";

    /// <summary>For a member that disagrees with another one, and cannot know which of them is outdated.</summary>
    public static string AfterConflict(ulong self) =>
        "this member and the leader disagree about committed entries, so one of them is running on an outdated copy "
        + "of its data directory. Do not delete this member's data: if the other machines were rolled back, it is the "
        + "only copy of the later writes. In that case, stop all members and compare their directories with `etcdutl "
        + $"recover`. If this machine is the outdated one, {Replace(MemberIds.ToText(self))}";

    /// <summary>Returns the command that creates a new data directory from this member's backup.</summary>
    public static string RestoreCommand(MemberOptions options) => options.BackupArguments.Length > 0
        ? $"etcdutl restore {options.BackupArguments} --data-dir NEW"
        : "etcdutl snapshot restore BACKUP-FILE --data-dir NEW";

    /// <summary>Returns the flags with which a restore creates this member of its initial cluster.</summary>
    public static string RestoreFlags(MemberOptions options) =>
        $"--data-dir={ShellText.Quote(options.DataDirectory)} "
        + (options.WalDirectory is { } wal ? $"--wal-dir={ShellText.Quote(wal)} " : "")
        + $"--name={ShellText.Quote(options.Name)} "
        + $"--initial-advertise-peer-urls={ShellText.Quote(string.Join(',', options.PeerUrls))} "
        + $"--initial-cluster={ShellText.Quote(options.InitialCluster)} "
        + $"--initial-cluster-token={ShellText.Quote(options.InitialClusterToken)}";

    /// <summary>Returns the command that replaces a member. Without URLs, it keeps those of the old one.</summary>
    public static string ReplaceCommand(string name, IEnumerable<string> peerUrls)
    {
        string urls = string.Join(',', peerUrls) is [_, ..] all ? $" --peer-urls={ShellText.Quote(all)}" : "";
        return name.StartsWith('-')
            ? $"etcdctl member replace{urls} -- {ShellText.Quote(name)}"
            : $"etcdctl member replace {ShellText.Quote(name)}{urls}";
    }

    /// <summary>Adds the remedy to damage that stops a member which has no peer to repair it.</summary>
    public static InvalidDatabaseException ForDamage(InvalidDatabaseException damage, MemberOptions options) => new(
        $"{damage.Message}. No other member can repair it, so check the disk and restore a backup "
        + $"(`{RestoreCommand(options)}`)");

    /// <summary>Returns the steps that replace a member.</summary>
    public static string Replace(string id, string? name = null) =>
        $"replace it (`{ReplaceCommand(name ?? id, [])}`; with etcd's tools `etcdctl member remove {id}` and "
        + $"`member add`), {MoveAside}, and start it with --initial-cluster-state=existing";
}
