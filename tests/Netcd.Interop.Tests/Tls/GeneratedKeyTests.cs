using Netcd.Client;
using Netcd.Interop.Tests.Support;
using Netcd.Interop.Tests.Tools;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Tls;

/// <summary>Members use the files that common tools have just generated. Upstream etcd is the control.</summary>
public sealed class GeneratedKeyTests : IDisposable
{
    // Each script writes ca.crt, member.crt and member.key. $KEY selects the type of both keys.
    private static readonly Dictionary<string, string> Scripts = new()
    {
        ["openssl"] = """
            openssl req -x509 -newkey $KEY -nodes -subj /CN=ca -keyout ca.key -out ca.crt
            openssl req -x509 -newkey $KEY -nodes -subj /CN=member -keyout member.key -CA ca.crt -CAkey ca.key \
              -addext subjectAltName=IP:127.0.0.1 -addext basicConstraints=CA:FALSE -text -out member.crt
            """,

        // A good part of certtool's ECDSA secrets have an unusual length, so it is run until it writes one of those.
        ["certtool"] = """
            certtool --generate-privkey $KEY --outfile ca.key
            for _ in {1..200}; do
              certtool --generate-privkey $KEY --outfile member.key
              [[ $KEY == *ecdsa* ]] || break
              sed -n '/^-----BEGIN/,$p' member.key | openssl asn1parse | grep -E 'l= *(33|49|65) prim: OCTET' && break
            done
            printf '%s\n' cn=ca ca cert_signing_key >ca.info
            printf '%s\n' cn=member ip_address=127.0.0.1 tls_www_server tls_www_client signing_key >member.info
            certtool --generate-self-signed --load-privkey ca.key --template ca.info --outfile ca.crt
            certtool --generate-certificate --load-privkey member.key --load-ca-certificate ca.crt \
              --load-ca-privkey ca.key --template member.info --outfile member.crt
            """,

        // keytool cannot export a private key, so people take it from the store with OpenSSL.
        ["keytool"] = """
            run() { keytool -J-XX:TieredStopAtLevel=1 -J-Xshare:auto -keystore store.p12 -storepass secret "$@"; }
            run -genkeypair $KEY -alias ca -dname CN=ca -ext bc:c
            run -genkeypair $KEY -alias member -dname CN=member -signer ca -ext san=ip:127.0.0.1
            run -exportcert -rfc -alias ca -file ca.crt
            run -delete -alias ca
            run -list -rfc -alias member >member.crt
            openssl pkcs12 -in store.p12 -passin pass:secret -nodes -nocerts -out member.key
            """,
    };

    private readonly TempFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [ExtendedTheory]
    [InlineData("openssl", "rsa:2048")]
    [InlineData("openssl", "rsa:2048 -pkeyopt rsa_keygen_primes:3")]
    [InlineData("openssl", "ec -pkeyopt ec_paramgen_curve:P-256")]
    [InlineData("openssl", "ec -pkeyopt ec_paramgen_curve:P-384")]
    [InlineData("openssl", "ec -pkeyopt ec_paramgen_curve:P-521")]
    [InlineData("openssl", "ed25519")]
    [InlineData("certtool", "--key-type=rsa --bits=2048")]
    [InlineData("certtool", "--key-type=ecdsa --curve=secp256r1")]
    [InlineData("certtool", "--key-type=ecdsa --curve=secp384r1")]
    [InlineData("certtool", "--key-type=ecdsa --curve=secp521r1")]
    [InlineData("certtool", "--key-type=ed25519")]
    [InlineData("keytool", "-keyalg RSA -keysize 2048")]
    [InlineData("keytool", "-keyalg EC -groupname secp256r1")]
    [InlineData("keytool", "-keyalg EC -groupname secp384r1")]
    [InlineData("keytool", "-keyalg EC -groupname secp521r1")]
    [InlineData("keytool", "-keyalg Ed25519")]
    public async Task A_member_and_its_clients_use_the_files_of(string tool, string key)
    {
        Generate(tool, key);
        foreach (string program in (string[])[RealEtcd.V35.Etcd, NetcdServer.Path])
        {
            await using EtcdProcess server = await StartAsync(program);
            foreach (string client in (string[])[RealEtcd.V35.Etcdctl, OwnCtl.Path])
            {
                CommandResult put = new Ctl(client, server.ClientUrl).Run(
                    "--cacert", _folder["ca.crt"], "--cert", _folder["member.crt"], "--key", _folder["member.key"],
                    "put", "k", "v");
                Assert.Equal("OK\n", put.StdoutText + put.StderrText);
            }

            Assert.Empty(server.Log.Messages("ignored a part of a TLS file"));
        }
    }

    [ExtendedFact]
    public async Task The_client_reads_the_default_export_of_pk12util()
    {
        Generate("openssl", "ec -pkeyopt ec_paramgen_curve:P-256", """
            openssl pkcs12 -export -in member.crt -inkey member.key -name member -passout pass:secret -out in.p12
            certutil -N -d . --empty-password
            pk12util -d . -i in.p12 -W secret
            pk12util -d . -o nss.p12 -n member -W secret
            """);
        await using EtcdProcess server = await StartAsync(NetcdServer.Path);
        await using var client = new EtcdClient(new EtcdClientOptions
        {
            Endpoints = [server.ClientUrl],
            RequestTimeout = Ctl.Timeout,
            Tls = new() { CaFile = _folder["ca.crt"], PfxFile = _folder["nss.p12"], PfxPassword = "secret" },
        });

        Assert.Null(await client.GetAsync("k"));
    }

    private void Generate(string tool, string key, string more = "")
    {
        CommandResult made = ShellScript.Run($"set -e; cd $DIR; KEY='{key}'\n{Scripts[tool]}\n{more}", _folder, "");
        Assert.True(made.ExitCode == 0, made.StderrText);
    }

    private Task<EtcdProcess> StartAsync(string program) => EtcdProcess.StartAsync(program, new EtcdOptions
    {
        HasClientTls = true,
        Arguments =
        [
            "--cert-file", _folder["member.crt"], "--key-file", _folder["member.key"],
            "--trusted-ca-file", _folder["ca.crt"], "--client-cert-auth",
        ],
    });
}
