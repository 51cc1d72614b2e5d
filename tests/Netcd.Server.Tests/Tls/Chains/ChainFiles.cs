using System.Security.Cryptography;
using Netcd.Server.Hosting;
using Netcd.TestSupport;
using static Netcd.Server.Tests.Tls.Chains.Der;

namespace Netcd.Server.Tests.Tls.Chains;

/// <summary>A CA and a member's certificate for 127.0.0.1, which a test changes and then writes as PEM.</summary>
internal sealed class ChainFiles : IDisposable
{
    public ChainFiles()
    {
        Leaf = new Draft(Name("member"), TestKey.P256[1]) { Issuer = Root }.Set(Draft.Names, Sequence(Loopback));
        Trusted = [Root];
    }

    public static byte[] Loopback => Value(0x87, [127, 0, 0, 1]);

    public TempFolder Folder { get; } = new();

    public Draft Root { get; } = Draft.Ca("root", TestKey.P256[0]);

    public Draft Leaf { get; }

    public Draft[] Others { get; set; } = [];

    public Draft[] Trusted { get; set; }

    public string KeyLabel { get; set; } = "PRIVATE KEY";

    /// <summary>Replaces the leaf's key in PKCS #8.</summary>
    public byte[]? KeyContent { get; set; }

    public TlsEndpointOptions Write()
    {
        static string Pem(Draft draft) => PemEncoding.WriteString("CERTIFICATE", draft.Encode());
        File.WriteAllLines(Folder["member.crt"], Others.Prepend(Leaf).Select(Pem));
        File.WriteAllLines(Folder["ca.crt"], Trusted.Select(Pem));
        File.WriteAllText(Folder["member.key"], PemEncoding.WriteString(KeyLabel, KeyContent ?? Leaf.Key.Secret));
        return new()
        {
            CertFile = Folder["member.crt"],
            KeyFile = Folder["member.key"],
            TrustedCaFile = Folder["ca.crt"],
        };
    }

    public void Dispose() => Folder.Dispose();
}
