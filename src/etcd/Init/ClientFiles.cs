using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;

namespace Netcd.Etcd.Init;

/// <summary>Writes and inspects the directories of clients.</summary>
/// <param name="folder">The directory of the cluster.</param>
/// <param name="settings">The command line.</param>
internal sealed partial class ClientFiles(InitFolder folder, InitSettings settings)
{
    /// <summary>The user who administers the cluster and has all permissions.</summary>
    public const string Administrator = "root";

    private const string Environment = "etcdctl.env";

    private readonly string[] _named = [.. settings.Users.Concat(settings.Clients).Prepend(Administrator).Distinct()];

    /// <summary>The clients that got a certificate in this run.</summary>
    public IEnumerable<string> Issued => _named.Where(name => folder.Written.Contains(FileOf(name, "client.crt")));

    /// <summary>The clients that the command line names, and that keep their revoked certificate.</summary>
    public IReadOnlyList<string> StillRevoked { get; private set; } = [];

    /// <summary>Returns the path of a client's file relative to the directory of the cluster.</summary>
    public static string FileOf(string client, string file = Environment) => $"{InitFolder.Clients}/{client}/{file}";

    /// <summary>Returns the names of the members as of the last run, or none if they were not recorded.</summary>
    public string[] ReadMemberNames() => folder.Has(FileOf(Administrator))
        ? MembersLine().Match(File.ReadAllText(folder.PathOf(FileOf(Administrator)))).Value
            .Split(' ', StringSplitOptions.RemoveEmptyEntries)
        : [];

    /// <summary>Rejects a run that would silently leave a client without its certificate.</summary>
    /// <exception cref="InitException">A client that is not named has no certificate.</exception>
    public void Check()
    {
        if (NamesWith(Environment).Except(NamesWith("client.crt")).Except(_named).FirstOrDefault() is { } name)
        {
            throw new InitException(
                $"client {name} has no certificate. To issue one, add --user {name}, or --client {name} if it must "
                + $"not name a user. Otherwise remove {folder.PathOf(FileOf(name, ""))}");
        }
    }

    /// <summary>Writes the missing files of the clients that the command line names.</summary>
    /// <remarks>
    /// A certificate that this run revokes counts as missing. One that was revoked earlier does not, because a script
    /// that repeats the first command must not let that client in again.
    /// </remarks>
    public void Write(
        Authority authority, RevocationFiles revocations, IReadOnlyList<PlannedMember> members, DateTimeOffset end)
    {
        var issued = new IssuedCertificates(folder);
        issued.Record();
        foreach (string client in _named)
        {
            if (settings.Revoked.Contains(client) && folder.Has(FileOf(client, "client.crt")))
            {
                File.Delete(folder.PathOf(FileOf(client, "client.key")));
                File.Delete(folder.PathOf(FileOf(client, "client.crt")));
            }

            authority.Issue(folder, FileOf(client, "client"), settings.Clients.Contains(client) ? "" : client, [], end);
            folder.Write(FileOf(client, "ca.crt"), authority.Certificate);
            string directory = folder.FullPathOf($"{InitFolder.Clients}/{client}");
            folder.Write(FileOf(client), MemberTexts.ClientEnvironment(directory, client, members));
        }

        issued.Record();
        StillRevoked = [.. _named.Where(revocations.IsRevoked)];
    }

    /// <summary>Points all clients to the current members. Other lines of their files stay as they are.</summary>
    public void UpdateEndpoints(IReadOnlyList<PlannedMember> members)
    {
        foreach (string path in folder.Find(Environment))
        {
            folder.Update(path, text => EndpointLines().Replace(text, _ => MemberTexts.Endpoints(members)));
        }
    }

    /// <summary>Returns the clients whose certificates expire before a time, and which ones name a user.</summary>
    public IEnumerable<(string Name, bool IsUser)> ExpiringBefore(DateTimeOffset time)
    {
        foreach (string name in NamesWith("client.crt"))
        {
            using X509Certificate2 certificate =
                X509CertificateLoader.LoadCertificateFromFile(folder.PathOf(FileOf(name, "client.crt")));
            if (certificate.NotAfter < time)
            {
                yield return (name, certificate.Subject.Contains("CN=", StringComparison.Ordinal));
            }
        }
    }

    private IEnumerable<string> NamesWith(string file) =>
        folder.Find(file).Select(static path => Path.GetFileName(Path.GetDirectoryName(path)!));

    [GeneratedRegex("(?<=^# Members:).*", RegexOptions.Multiline)]
    private static partial Regex MembersLine();

    [GeneratedRegex(@"^(# Members:.*\n)?export ETCDCTL_ENDPOINTS=.*", RegexOptions.Multiline)]
    private static partial Regex EndpointLines();
}
