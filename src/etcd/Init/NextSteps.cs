using System.Text;
using Netcd.Primitives;

namespace Netcd.Etcd.Init;

/// <summary>The output of <c>etcd init</c>. Its indented lines are commands to run in that order.</summary>
/// <param name="folder">The directory that was filled.</param>
/// <param name="files">The members and their files.</param>
/// <param name="days">The requested validity of certificates.</param>
internal sealed class NextSteps(InitFolder folder, ClusterFiles files, long days)
{
    private readonly StringBuilder _text = new();

    /// <summary>Returns the text.</summary>
    /// <param name="end">When the new certificates expire.</param>
    public string Describe(DateTimeOffset end)
    {
        foreach (string client in files.Clients.StillRevoked)
        {
            Line($"{client} stays revoked. To give it a new certificate, add --revoke {client} to this command.");
        }

        if (folder.Written.Count == 0 && files.Revocations.Revoked.Count == 0)
        {
            return $"{_text}{folder.Path} is already complete; nothing was changed.\n";
        }

        if (files.Revocations.Revoked.Count > 0)
        {
            Revoke();
            if (folder.Written.TrueForAll(
                static file => file.EndsWith(RevocationFiles.FileName, StringComparison.Ordinal)))
            {
                return _text.ToString();
            }

            Line("");
        }

        string expiry = $"Certificates are valid until {end.UtcDateTime:yyyy-MM-dd}.";
        Line($"Written to {folder.Path}: {folder.Written.Count} files. {expiry}");
        if (end < DateTimeOffset.UtcNow.AddDays(days - 1))
        {
            Line("The CA expires on that day. Renewing the members' certificates extends it; see `etcd init --help`.");
        }

        PlannedMember[] fresh = [.. files.Fresh];
        if (files.Renewed.Any())
        {
            Renew(end);
        }

        if (files.Found.Count == 0)
        {
            Start(fresh);
        }
        else if (fresh.Length > 0)
        {
            Join(fresh);
        }

        // After a change of members, the administrator checks the cluster. Otherwise each new client tries it.
        IEnumerable<string> clients = fresh.Length == 0 ? files.Clients.Issued : [];
        foreach (string client in clients.DefaultIfEmpty(ClientFiles.Administrator))
        {
            Step("Use it:", Source(client), "etcdctl endpoint health --cluster");
        }

        if (fresh.Length > 0 && files.Backup.Location.Length > 0)
        {
            Step("Check that the backup works:", "etcdctl doctor");
        }

        string authorities = folder.PathOf(InitFolder.Authorities);
        Line($"\nStore {authorities} away from the servers. Its keys can create members and users.");
        Line("Put it back before you run etcd init on this directory again.");
        if (folder.Written.Contains(BackupFiles.Original))
        {
            Line($"Keep {folder.PathOf(BackupFiles.Original)}, because the backup cannot be restored without it.");
            Line(files.Backup.Location.Contains("://", StringComparison.Ordinal)
                ? "Each member needs AWS credentials for the bucket, for example from an instance role."
                : $"A backup in {files.Backup.Location} outlives a machine only if that is a mount of other storage.");
        }

        if (files.Members.Count is var count && count % 2 == 0)
        {
            Line($"{count} members tolerate no more failures than {count - 1}. Prefer an odd number.");
            Line("The exception is a cluster with half of its members at each of two sites; see --take-over-from.");
        }

        return _text.ToString();
    }

    private static string RunOn(PlannedMember member, string command) =>
        $"ssh root@{member.Address} {ShellText.Quote(command)}";

    private void Line(string line) => _text.Append(line).Append('\n');

    private void Step(string title, params IEnumerable<string> commands) =>
        Line($"\n{title}{string.Concat(commands.Select(static command => "\n  " + command))}");

    private string Source(string client) => ". " + ShellText.Quote(folder.PathOf(ClientFiles.FileOf(client)));

    private string Copy(PlannedMember member, string names, string afterward = "")
    {
        string target = ShellText.Quote(files.PlaceOf(member).ConfigDir);
        string unpack = $"mkdir -p {target} && tar -C {target} -x --no-same-owner{afterward}";
        return $"tar -C {ShellText.Quote(folder.PathOf(member.Name))} -c {names} | {RunOn(member, unpack)}";
    }

    private void Start(params PlannedMember[] members)
    {
        Installation place = files.PlaceOf(members[0]);
        if (place.IsInPlace)
        {
            Step(
                members.Length > 1 ? "Start each member in its own terminal:" : "Start the member in its own terminal:",
                members.Select(member => folder.PathOf($"{member.Name}/{Installation.ConfigFile}"))
                    .Select(static path => "etcd --config-file " + ShellText.Quote(path)));
            return;
        }

        Step(
            members.Length > 1 ? "Copy each directory to its machine:" : "Copy the directory to its machine:",
            members.Select(member => Copy(member, ".")));
        string[] createData = place.DataDir == Installation.StateDirectory
            ? []
            : [$"install -d -o etcd -g etcd -m 700 {ShellText.Quote(place.DataDir)}"];
        string backups = ShellText.Quote(place.BackupTo);
        string[] createBackups =
            place.BackupTo.StartsWith('/') ? [$"mkdir -p -m 700 {backups} && chown etcd {backups}"] : [];
        Step(
            $"Start, as root on {(members.Length > 1 ? "each machine" : members[0].Address)}:",
            [
                "id etcd || useradd --system --user-group etcd",
                $"chown -R etcd: {ShellText.Quote(place.ConfigDir)}",
                .. createData,
                .. createBackups,
                $"systemctl enable --now --no-block {ShellText.Quote($"{place.ConfigDir}/{place.Unit}")}",
            ]);
    }

    private void Join(PlannedMember[] members)
    {
        foreach (string name in files.Dropped)
        {
            Line($"\n{folder.PathOf(name)} is gone. These steps work only after you remove {name} from the cluster.");
        }

        if (files.Inherited.Copied is { Count: > 0 } copied)
        {
            Line($"\nCopied from the other members' configuration: {string.Join(", ", copied)}.");
            Line("A new machine also needs the files, directories and credentials that these settings use.");
        }

        if (files.Inherited.Omitted is { Count: > 0 } omitted)
        {
            Line($"\nNot copied, because the value depends on the member: {string.Join(", ", omitted)}.");
        }

        string example = files.Backup.Location.Length == 0 ? ", such as a backup location" : "";
        Line($"\nAdd any setting that is missing in the new {Installation.ConfigFile}{example}.");
        Step("Connect to the cluster:", Source(ClientFiles.Administrator));
        if (files.Replaced is { } old)
        {
            (string name, string url) = (members[0].Name, members[0].PeerUrl);
            Step(
                $"Replace {old}. This command waits for the new member, so do the next steps in another terminal:",
                $"etcdctl member replace {old}{(name == old ? "" : " --name=" + name)} "
                + $"--peer-urls={ShellText.Quote(url)}");
            Line($"Move any old data in {files.PlaceOf(members[0]).DataDir} aside before the new member starts.");
            Start(members);
            return;
        }

        foreach (PlannedMember member in members)
        {
            Step(
                $"Add {member.Name} as a learner. If this reports an unhealthy cluster, wait five seconds and retry:",
                $"etcdctl member add {member.Name} --learner --peer-urls={ShellText.Quote(member.PeerUrl)}");
            Start(member);
            Step(
                $"Promote {member.Name} to a voter. If it is not in sync with the leader yet, try again:",
                "etcdctl member promote $(etcdctl member list | "
                + $"grep -F {ShellText.Quote(member.PeerUrl + ",")} | cut -d, -f1)");
        }
    }

    private void Revoke()
    {
        foreach ((string client, string serial) in files.Revocations.Revoked)
        {
            Line($"Revoked the certificate of {client} with the serial number {serial}.");
        }

        PlannedMember[] remote = [.. files.Found.Where(member => !files.PlaceOf(member).IsInPlace)];
        if (remote.Length > 0)
        {
            Step(
                "The members accept it until you copy the revocation list to their machines:",
                remote.Select(member => Copy(
                    member, RevocationFiles.FileName, " && chown -R etcd: " + ShellText.Quote(member.ConfigDir))));
        }

        foreach (string name in files.Clients.ReadMemberNames().Except(files.Members.Select(static m => m.Name)))
        {
            Line($"\nIf {name} is still a member, it accepts the certificate, because {folder.PathOf(name)} is gone.");
            Line("Put that directory back, and repeat this command.");
        }

        foreach (PlannedMember member in files.Revocations.Unprepared)
        {
            string path = folder.PathOf($"{member.Name}/{Installation.ConfigFile}");
            string copy = remote.Contains(member) ? "Add the same line on its machine, and" : "Now";
            Line($"\n{member.Name} had no revocation list, so crl-file was added to {path}.");
            Line($"{copy} {Restart(member.Name)}.");
        }

        foreach (string name in files.Revocations.Retrofitted.Select(static member => member.Name))
        {
            Line($"\n{name} accepts the certificate unless it has restarted since crl-file was added to its settings.");
            Line($"If it has not, {Restart(name)}.");
        }

        if (files.Revocations.Unprepared.Count + files.Revocations.Retrofitted.Count == 0)
        {
            Line("\nA member that has the new list refuses the certificate without a restart.");
        }
        else
        {
            Line("\nA certificate that was replaced before netcd 0.11 is not on record, so it stays valid.");
        }

        // Fewer than three members cannot restart without an outage, so can-stop would never agree.
        string Restart(string name) =>
            $"restart {name}" + (files.Members.Count < 3 ? "" : $" once `etcdctl member can-stop {name}` allows it");
    }

    private void Renew(DateTimeOffset end)
    {
        bool isExtended = folder.Updated.Exists(static file => file.EndsWith("ca.crt", StringComparison.Ordinal));
        if (isExtended)
        {
            Line("The CA certificates were extended. Give every client its new ca.crt before the old one expires.");
        }

        // Every member needs the extended CA, even if its own certificates are unchanged.
        PlannedMember[] remote =
            [.. (isExtended ? files.Found : files.Renewed).Where(m => !files.PlaceOf(m).IsInPlace)];
        if (remote.Length > 0)
        {
            Step(
                "Copy the certificates to their machines:",
                remote.Select(member => Copy(
                    member,
                    "ca.crt peer-ca.crt server.crt server.key peer.crt peer.key",
                    " && chown -R etcd: " + ShellText.Quote(files.PlaceOf(member).ConfigDir))));
        }

        Line("\nMembers use the new certificates for their next connections, without a restart.");
        (string Name, bool IsUser)[] old =
            [.. files.Clients.ExpiringBefore(end.AddDays(-1)).Where(c => !files.Revocations.IsRevoked(c.Name))];
        if (old.Length > 0)
        {
            IEnumerable<string> paths =
                old.Select(c => ShellText.Quote(folder.PathOf(ClientFiles.FileOf(c.Name, "client."))) + "*");
            IEnumerable<string> flags = old.Select(static c => $" --{(c.IsUser ? "user" : "client")} {c.Name}");
            Step(
                "These client certificates expire earlier. Renew them, and copy them to their clients:",
                "rm " + string.Join(' ', paths),
                $"etcd init --dir {ShellText.Quote(folder.Path)} --days {days}{string.Concat(flags)}");
        }
    }
}
