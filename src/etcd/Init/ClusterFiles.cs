using System.Security.Cryptography;
using Netcd.Etcd.Configuration;

namespace Netcd.Etcd.Init;

/// <summary>Writes all files of a cluster into a folder, or those that are missing there.</summary>
/// <param name="folder">The folder.</param>
/// <param name="settings">What the command line says.</param>
internal sealed class ClusterFiles(InitFolder folder, InitSettings settings)
{
    private readonly HashSet<string> _knownNames = [];
    private string _token = "";

    /// <summary>The files of the clients.</summary>
    public ClientFiles Clients { get; } = new(folder, settings);

    /// <summary>The list of revoked certificates.</summary>
    public RevocationFiles Revocations { get; } = new(folder, settings.Revoked);

    /// <summary>The location and the key of the backup.</summary>
    public BackupFiles Backup { get; } = new(folder, settings.BackupTo);

    /// <summary>The settings that new members take over from the existing ones.</summary>
    public InheritedSettings Inherited { get; } = new();

    /// <summary>The name of the member that the only new member replaces, or null if none is replaced.</summary>
    public string? Replaced { get; private set; }

    /// <summary>Members of the last run whose directories are gone and that are not replaced.</summary>
    public IReadOnlyList<string> Dropped { get; private set; } = [];

    /// <summary>Members that the folder had before.</summary>
    public IReadOnlyList<PlannedMember> Found { get; private set; } = [];

    /// <summary>All members.</summary>
    public IReadOnlyList<PlannedMember> Members { get; private set; } = [];

    /// <summary>Members whose configuration this run has written.</summary>
    public IEnumerable<PlannedMember> Fresh => Members.Where(m => folder.Written.Contains(ConfigurationOf(m)));

    /// <summary>Existing members that got a new certificate in this run.</summary>
    public IEnumerable<PlannedMember> Renewed => Found.Where(member =>
        folder.Written.Contains($"{member.Name}/server.crt") || folder.Written.Contains($"{member.Name}/peer.crt"));

    /// <summary>Writes what is missing.</summary>
    /// <returns>When the certificates end that were made.</returns>
    /// <exception cref="InitException">The members contradict each other or the folder, or a file cannot be written.</exception>
    public DateTimeOffset Write()
    {
        Found = ReadFolder();
        Members = Join(Found, settings.Members);
        Check();
        FindReplacement();
        Clients.Check();
        Revocations.Read(Found, addsMembers: Found.Count < Members.Count);
        Backup.Read(Found, Members[0].IsLocal);
        DateTimeOffset end = DateTimeOffset.UtcNow.AddDays(settings.Days);
        using var clients = Authority.Open(folder, "ca", "etcd clients and servers", end);
        using var peers = Authority.Open(folder, "peer-ca", "etcd members", end);

        // A certificate is useless once its CA has expired, so a renewal must extend the CAs too.
        if (Found.Any(member => !folder.Has($"{member.Name}/server.crt") || !folder.Has($"{member.Name}/peer.crt")))
        {
            clients.Extend(folder, end);
            peers.Extend(folder, end);
        }

        foreach (PlannedMember member in Members)
        {
            clients.Issue(folder, member.Name + "/server", "", member.Hosts, end);
            peers.Issue(folder, member.Name + "/peer", "", member.Hosts, end);
            folder.Write(member.Name + "/ca.crt", clients.Certificate);
            folder.Write(member.Name + "/peer-ca.crt", peers.Certificate);
        }

        Revocations.Write(clients, Members);
        Backup.Write(Members);
        Clients.Write(clients, Revocations, Members, end);
        if (Found.Count < Members.Count)
        {
            Clients.UpdateEndpoints(Members);
        }

        // Last, because a folder with a configuration counts as a member that is there.
        foreach ((int index, PlannedMember member) in Members.Index())
        {
            // A joining member must list exactly the members that the cluster has once it was added.
            bool joins = Found.Count > 0;
            IEnumerable<PlannedMember> listed = joins ? Members.Take(index + 1) : Members;
            Installation place = PlaceOf(member);
            folder.Write($"{member.Name}/{place.Unit}", MemberTexts.Unit(place));
            string generated = MemberTexts.Configuration(member, place, listed, _token, joins);
            if (member.IsNew)
            {
                folder.Write(ConfigurationOf(member), Inherited.ApplyTo(generated, place.ConfigDir));
            }
        }

        return end < clients.End ? end : clients.End;
    }

    /// <summary>Where the files of a member will be: here when only this machine reaches it, else where packages put them.</summary>
    public Installation PlaceOf(PlannedMember member)
    {
        // A new member on another machine uses the same directories as the others, unless flags say otherwise.
        PlannedMember model = member.ConfigDir.Length > 0 || member.IsLocal || Found.Count == 0 ? member : Found[0];
        string own = folder.FullPathOf(member.Name);
        bool isInPlace =
            member.IsLocal && settings.ConfigDir.Length == 0 && (model.ConfigDir is "" || model.ConfigDir == own);
        string config = isInPlace ? own : Choose(member.ConfigDir, settings.ConfigDir, model.ConfigDir, "/etc/etcd");
        string data = Choose(
            member.DataDir, settings.DataDir, model.DataDir, isInPlace ? own + "/data" : Installation.StateDirectory);

        // systemd looks for a bare name in /usr/local/bin and /usr/bin, which covers the archive and the packages.
        string? path = Environment.ProcessPath;
        string program = path is "/usr/bin/etcd" || (isInPlace && Path.GetFileName(path) == "etcd") ? path! : "etcd";
        return new Installation(
            config, data, program, isInPlace ? Environment.UserName : "etcd",
            isInPlace && Members.Count > 1 ? $"etcd-{member.Name}.service" : "etcd.service", isInPlace)
        {
            BackupTo = Backup.Location,
            HasBackupKey = Backup.HasKey,
        };
    }

    private static string Choose(params string[] paths) => paths.First(static path => path.Length > 0);

    private static string ConfigurationOf(PlannedMember member) => $"{member.Name}/{Installation.ConfigFile}";

    private string MoveAside(string member) =>
        $"move {folder.PathOf(member)} aside, to a place outside of {folder.Path}. Keep that directory, because it "
        + "can contain the only copy of the member's data, and the new member starts without any";

    private List<PlannedMember> ReadFolder()
    {
        var found = new List<PlannedMember>();
        string[] folders = Directory.Exists(folder.Path) ? Directory.GetDirectories(folder.Path) : [];
        foreach (string path in folders.Select(static f => Path.Join(f, Installation.ConfigFile)).Where(File.Exists).Order(StringComparer.Ordinal))
        {
            FileSettings file = ConfigFile.Read(path);
            string name = Path.GetFileName(Path.GetDirectoryName(path)!);
            if (file.Error.Length > 0 || file.Settings["initial-advertise-peer-urls"].Urls is not [var url, ..])
            {
                throw new InitException(
                    $"cannot read the address of member {name} from {path}: "
                    + (file.Error.Length > 0 ? file.Error : "initial-advertise-peer-urls is empty")
                    + $". Fix the file. To set the member up from scratch instead, {MoveAside(name)}");
            }

            _token = file.Settings["initial-cluster-token"].Text;
            _knownNames.UnionWith(file.Settings["initial-cluster"].Text.Split(',').Select(static m => m.Split('=')[0]));
            found.Add(new PlannedMember(name, url.HostName)
            {
                PeerUrl = url.Text,
                ClientUrl = file.Settings["advertise-client-urls"].Text,
                ConfigDir = Path.GetDirectoryName(file.Settings["cert-file"].Text) ?? "",
                DataDir = file.Settings["data-dir"].Text,
                IsNew = false,
                CrlFile = file.Settings["client-crl-file"].Text,
                BackupTo = file.Settings["backup-to"].Text,
                BackupKeyFile = file.Settings["backup-key-file"].Text,
            });
            Inherited.Add(found[^1], File.ReadAllText(path));
        }

        return found;
    }

    private List<PlannedMember> Join(IReadOnlyList<PlannedMember> found, IReadOnlyList<PlannedMember> named)
    {
        var all = new List<PlannedMember>(found);
        foreach (PlannedMember member in named)
        {
            PlannedMember? other = all.Find(m => m.Name == member.Name);
            if (other is not null && (other.Address != member.Address || !found.Contains(other)))
            {
                throw new InitException(found.Contains(other)
                    ? $"member {member.Name} already has the address {other.Address}. To replace it, "
                      + MoveAside(member.Name)
                    : $"two members have the name {member.Name}");
            }

            if (other is null)
            {
                all.Add(member);
            }
        }

        return all.Count > 0 ? all : [new PlannedMember("default", "127.0.0.1")];
    }

    /// <summary>Finds out whether a new member takes the place of one whose directory was removed.</summary>
    private void FindReplacement()
    {
        string[] added = [.. Members.Skip(Found.Count).Select(static member => member.Name)];
        if (Found.Count == 0 || added.Length == 0)
        {
            return;
        }

        // Directories from earlier releases have no record of the last run, but list the initial members.
        string[] recorded = Clients.ReadMemberNames();
        IEnumerable<string> before = recorded.Length > 0 ? recorded : _knownNames.Intersect(added);
        string[] missing = [.. before.Except(Found.Select(static member => member.Name))];
        Replaced = added.Intersect(missing).FirstOrDefault() ?? (added is [_] && missing is [var only] ? only : null);
        Dropped = [.. missing.Where(name => name != Replaced)];
        if (Replaced is not null && added.Length > 1)
        {
            throw new InitException($"replace {Replaced} in a run of its own, and add other members afterward");
        }
    }

    private void Check()
    {
        if (Members.GroupBy(static m => m.Address).FirstOrDefault(static g => g.Count() > 1) is { } shared)
        {
            throw new InitException($"{string.Join(" and ", shared.Select(static m => m.Name))} have the same address {shared.Key}; each member needs its own (on one machine for example 127.0.0.1, 127.0.0.2, 127.0.0.3)");
        }

        if (Members.Select(static m => m.IsLocal).Distinct().Count() > 1)
        {
            throw new InitException($"members on other machines cannot reach {Members.First(static m => m.IsLocal).Address}; give the address of the machine");
        }

        if (Members.Count > 1 && Members[0].IsLocal && (settings.ConfigDir.Length > 0 || settings.DataDir.Length > 0))
        {
            throw new InitException("members on one machine cannot share --config-dir or --data-dir; omit both flags");
        }

        _token = _token.Length > 0 ? _token : "etcd-" + Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(4));
    }
}
