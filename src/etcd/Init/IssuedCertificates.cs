using System.Security.Cryptography.X509Certificates;
using Netcd.Server.Tls;

namespace Netcd.Etcd.Init;

/// <summary>Remembers the serial numbers of client certificates, which stay valid after their files are gone.</summary>
/// <remarks>The record is in the CA's directory, and has a line with a serial number and a client for each.</remarks>
/// <param name="folder">The directory of the cluster.</param>
internal sealed class IssuedCertificates(InitFolder folder)
{
    private const string FileName = $"{InitFolder.Authorities}/clients.txt";

    /// <summary>Returns the serial number of the certificate in a client's directory, or null.</summary>
    public string? CurrentOf(string client)
    {
        string file = ClientFiles.FileOf(client, "client.crt");
        using X509Certificate2? certificate =
            folder.Has(file) ? X509CertificateLoader.LoadCertificateFromFile(folder.PathOf(file)) : null;
        return certificate is null ? null : RevocationList.SerialsOf(certificate, null)[0];
    }

    /// <summary>Returns the recorded certificates, and those that are in the clients' directories now.</summary>
    public IEnumerable<(string Serial, string Client)> All() => Recorded().Union(
        from path in folder.Find("client.crt")
        let client = Path.GetFileName(Path.GetDirectoryName(path)!)
        let serial = CurrentOf(client)
        where serial is not null
        select (serial, client));

    /// <summary>Adds the certificates in the clients' directories to the record.</summary>
    public void Record()
    {
        string[] lines = [.. All().Except(Recorded()).Select(static issued => $"{issued.Serial} {issued.Client}")];
        if (lines.Length > 0)
        {
            File.AppendAllLines(folder.PathOf(FileName), lines);
        }
    }

    private IEnumerable<(string Serial, string Client)> Recorded() =>
        from line in folder.Has(FileName) ? File.ReadAllLines(folder.PathOf(FileName)) : []
        let fields = line.Split(' ', 2)
        where fields.Length == 2
        select (fields[0], fields[1]);
}
