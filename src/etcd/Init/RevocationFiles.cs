using Netcd.Server.Tls;
using Netcd.Telemetry.Logging;

namespace Netcd.Etcd.Init;

/// <summary>Maintains the list of revoked client certificates, of which the CA and every member have a copy.</summary>
/// <param name="folder">The directory of the cluster.</param>
/// <param name="clients">The clients whose certificates this run revokes.</param>
internal sealed class RevocationFiles(InitFolder folder, IReadOnlyList<string> clients)
{
    /// <summary>The name of each copy.</summary>
    public const string FileName = "ca.crl";

    private const string Original = $"{InitFolder.Authorities}/{FileName}";

    private readonly SortedSet<string> _serials = new(StringComparer.Ordinal);
    private readonly IssuedCertificates _issued = new(folder);
    private bool _hasCopies;

    /// <summary>The clients whose certificates this run revokes, with the serial numbers.</summary>
    public List<(string Client, string Serial)> Revoked { get; } = [];

    /// <summary>The members that have no revocation list in their configuration before this run.</summary>
    public List<PlannedMember> Unprepared { get; } = [];

    /// <summary>The members that started without a list, and may not have restarted since they got one.</summary>
    public List<PlannedMember> Retrofitted { get; } = [];

    /// <summary>Reads the earlier revocations, and checks that the new ones can take effect.</summary>
    /// <param name="found">The existing members.</param>
    /// <param name="addsMembers">Whether this run adds members, which get a copy.</param>
    /// <exception cref="InitException">A list is damaged, a client is unknown, or a member has its own.</exception>
    public void Read(IReadOnlyList<PlannedMember> found, bool addsMembers)
    {
        // Every copy counts, so that an older ca directory from the safe cannot undo a revocation.
        foreach (string path in folder.Find(FileName).Append(folder.PathOf(Original)).Where(File.Exists))
        {
            try
            {
                _serials.UnionWith(new RevocationList(path, NullLog.Instance).Serials);
                _hasCopies = true;
            }
            catch (InvalidDataException e)
            {
                throw new InitException(
                    $"{e.Message}. Move it aside. If the directory has another copy, this command restores it");
            }
        }

        if (clients.Count > 0 && found.Count == 0)
        {
            throw new InitException(
                $"{folder.Path} has no directory of a member, so none would get the revocation. Check --dir, or put "
                + "the members' directories back");
        }

        // A list that only the machines have may be the user's own, and its entries must not get lost.
        if ((clients.Count > 0 || addsMembers) && !_hasCopies && found.FirstOrDefault(UsesCopy) is { } owner)
        {
            throw new InitException(
                $"member {owner.Name} uses the revocation list {owner.CrlFile}, of which {folder.Path} has no copy. "
                + $"Save that list as {folder.PathOf(Original)}, and from then on revoke only with this command. To "
                + "keep maintaining it yourself, give it another name");
        }

        foreach (string client in clients.Distinct())
        {
            string[] serials = [.. _issued.All().Where(each => each.Client == client).Select(static c => c.Serial)];
            Revoked.AddRange(serials.Length > 0 ? serials.Select(s => (client, s)) : throw UnknownClient(client));
            _serials.UnionWith(serials);
        }

        Retrofitted.AddRange(found.Where(member => UsesCopy(member)
            && !File.ReadAllText(folder.PathOf($"{member.Name}/{Installation.ConfigFile}"))
                .Contains(MemberTexts.RevocationComment, StringComparison.Ordinal)));

        foreach (PlannedMember member in found.Where(member => clients.Count > 0 && !UsesCopy(member)))
        {
            string path = folder.PathOf($"{member.Name}/{Installation.ConfigFile}");
            if (member.CrlFile.Length > 0 || WithList(File.ReadAllText(path), member) is null)
            {
                string now = member.CrlFile.Length > 0 ? $"the revocation list {member.CrlFile}" : "no revocation list";
                throw new InitException(
                    $"member {member.Name} uses {now}, so it would still accept the certificate. Revoke it with your "
                    + $"own tools, or set crl-file to {CopyOf(member)} in {path}. The serial numbers in any earlier "
                    + $"list carry over if you save that list as {folder.PathOf(Original)}");
            }

            Unprepared.Add(member);
        }
    }

    /// <summary>Returns whether a client has a certificate that is revoked.</summary>
    public bool IsRevoked(string client) =>
        _serials.Count > 0 && _issued.CurrentOf(client) is { } serial && _serials.Contains(serial);

    /// <summary>Writes all copies after a revocation, and otherwise those that members need and lack.</summary>
    public void Write(Authority authority, IReadOnlyList<PlannedMember> members)
    {
        string[] copies =
        [
            .. from member in members
               let file = $"{member.Name}/{FileName}"
               where clients.Count > 0 || member.IsNew || (_hasCopies && UsesCopy(member) && !folder.Has(file))
               select file,
        ];
        if (copies.Length == 0)
        {
            return;
        }

        byte[] list = authority.SignRevocations(_serials);
        foreach (string file in copies.Prepend(Original))
        {
            folder.Replace(file, list);
        }

        foreach (PlannedMember member in Unprepared)
        {
            folder.Update(folder.PathOf($"{member.Name}/{Installation.ConfigFile}"), text => WithList(text, member)!);
        }
    }

    private static string CopyOf(PlannedMember member) => $"{member.ConfigDir}/{FileName}";

    private static bool UsesCopy(PlannedMember member) =>
        member.CrlFile.Replace('\\', '/') == CopyOf(member).Replace('\\', '/');

    private static string? WithList(string configuration, PlannedMember member) =>
        TlsSection.Set(configuration, TlsSection.Clients, "crl-file", MemberTexts.Yaml(CopyOf(member)));

    private InitException UnknownClient(string client)
    {
        string[] known = [.. _issued.All().Select(static each => each.Client).Distinct().Order(StringComparer.Ordinal)];
        return new InitException($"{folder.PathOf(ClientFiles.FileOf(client, ""))} has no certificate. "
            + (known.Length > 0 ? $"The clients are {string.Join(", ", known)}" : "Check --dir"));
    }
}
