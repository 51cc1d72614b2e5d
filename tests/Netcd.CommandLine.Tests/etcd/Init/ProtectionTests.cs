using System.Security.Cryptography.X509Certificates;
using System.Text;
using System.Text.RegularExpressions;
using Netcd.Etcd.Init;
using Netcd.Etcd.Tests.Support;
using Netcd.Server.Hosting;
using Netcd.Server.Logging;
using Netcd.Server.Tls;
using Netcd.TestSupport;

namespace Netcd.Etcd.Tests.Init;

/// <summary>Revocations, TLS restrictions and the backup hold for every member from <c>etcd init</c>.</summary>
public sealed class ProtectionTests : IDisposable
{
    private const string Clients = "client-transport-security:\n";
    private const string Peers = "peer-transport-security:\n";

    private readonly TempFolder _temp = new();

    public void Dispose() => _temp.Dispose();

    [Theory]
    [InlineData("10.0.0")]
    [InlineData("127.0.0")]
    public void A_new_member_gets_the_shared_TLS_settings_and_the_others_are_named(string network)
    {
        Init($"a={network}.1", $"b={network}.2");
        foreach (string name in (string[])["a", "b"])
        {
            Edit(name, Clients, $"{Clients}  crl-file: /own list.pem\n  allowed-cn:\n  - root\n  - 'no'\n");
            Edit(name, Peers, $"{Peers}  crl-file: /peers.pem\n  allowed-hostname: [{name}]\n");
        }

        string steps = Init($"c={network}.3");

        TlsEndpointOptions clients = Options("c").Tls.Client;
        Assert.Equal(("/own list.pem", "no,root"), (clients.CrlFile, Sorted(clients.AllowedCommonNames)));
        Assert.Equal("/peers.pem", Options("c").Tls.Peer.CrlFile);
        Assert.Contains("depends on the member: peer-transport-security.allowed-hostname.\n", steps);

        static string Sorted(string list) => string.Join(',', list.Split(',').Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Every_member_refuses_all_revoked_certificates_even_with_an_old_copy_of_the_CA()
    {
        Init("--user=one,two,kept", "a=127.0.0.1", "b=127.0.0.2");
        byte[] old = File.ReadAllBytes(_temp["ca/ca.crl"]);

        Assert.Contains("without a restart", Init("--revoke=one"));
        File.WriteAllBytes(_temp["ca/ca.crl"], old);
        Init("--revoke=two");
        Init("c=127.0.0.3");

        Assert.All(["a", "b", "c"], name => Assert.Equal([Serial("one"), Serial("two")], Revoked(name)));
    }

    [Fact]
    public void A_revoked_client_gets_a_new_certificate_only_in_a_run_that_revokes_it()
    {
        Init("--user=shop");
        HashSet<string> old = [Serial("shop"), Serial("root")];

        Init("--revoke=shop,root");
        Assert.Equal((true, false), (old.Contains(Serial("shop")), old.Contains(Serial("root"))));
        Assert.Contains("shop stays revoked", Init("--user=shop"));
        Assert.Contains(Serial("shop"), old);
        Init("--revoke=shop", "--user=shop");

        Assert.DoesNotContain(Serial("shop"), old);
        Assert.Equal(old, Revoked("default"));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_revocation_includes_the_certificates_from_before_a_renewal(bool isDirectoryDeleted)
    {
        Init("--user=shop,kept");
        string first = Serial("shop");
        Array.ForEach(Directory.GetFiles(_temp["clients/shop"], "client.*"), File.Delete);
        Init("--user=shop");
        HashSet<string> both = [first, Serial("shop")];
        if (isDirectoryDeleted)
        {
            Directory.Delete(_temp["clients/shop"], recursive: true);
        }

        Init("--revoke=shop");

        Assert.Equal(both, Revoked("default"));
    }

    [Fact]
    public void A_member_without_a_list_gets_one_and_must_restart()
    {
        Init("--user=shop,next", "a=10.0.0.1");
        File.WriteAllText(
            Config("a"), Regex.Replace(File.ReadAllText(Config("a")), ".*(<<:|crl-file:|--revoke).*\n", ""));

        Assert.Matches("(?s)ca.crl . ssh root@10.0.0.1 .*restart a\\..*is not on record", Init("--revoke=shop"));
        Assert.Equal("/etc/etcd/ca.crl", Options("a").Tls.Client.CrlFile);
        Assert.Contains("restart a.", Init("--revoke=next"));
    }

    [Fact]
    public void A_list_of_the_user_that_has_the_same_name_is_never_replaced()
    {
        Init("--user=shop", "a=10.0.0.1");
        File.Delete(_temp["a/ca.crl"]);
        File.Move(_temp["ca/ca.crl"], _temp["own"]);

        Assert.Contains("nothing was changed", Init("--user=shop"));
        Assert.Contains("Save that list as", Init(["--revoke=shop"], expected: 1));
        Assert.Contains("Save that list as", Init(["b=10.0.0.2"], expected: 1));
        File.Move(_temp["own"], _temp["ca/ca.crl"]);
        Init("--revoke=shop");
    }

    [Fact]
    public void A_revocation_names_the_members_that_it_does_not_reach()
    {
        Init("--user=shop", "a=10.0.0.1", "b=10.0.0.2");

        Directory.Delete(_temp["b"], recursive: true);
        Assert.Contains("If b is still a member", Init("--revoke=shop"));
        Directory.Delete(_temp["a"], recursive: true);
        Assert.Contains("has no directory of a member", Init(["--revoke=shop"], expected: 1));
    }

    [Fact]
    public void The_replacement_of_the_only_member_does_not_drop_its_backup()
    {
        Init("--backup-to=/mnt/copies", "a=10.0.0.1");
        Directory.Delete(_temp["a"], recursive: true);

        Assert.Contains("Add --backup-to", Init(["a=10.0.0.2"], expected: 1));
        Init("--backup-to=/mnt/copies", "a=10.0.0.2");
        Assert.Equal(File.ReadAllText(_temp["ca/backup.key"]), File.ReadAllText(_temp["a/backup.key"]));
    }

    [Theory]
    [InlineData("--revoke=shpo", "has no certificate. The clients are root, shop")]
    [InlineData("--revoke=shop", "member a uses the revocation list /own.pem")]
    [InlineData("--revoke=", "--revoke needs the name")]
    [InlineData("--backup-to=", "--backup-to needs a directory")]
    [InlineData("--backup-to=/copies", "keeps the settings of existing members")]
    public void A_request_that_would_have_no_effect_is_refused(string argument, string error)
    {
        Init("--user=shop", "a=10.0.0.1");
        Edit("a", Clients, Clients + "  crl-file: /own.pem\n");

        Assert.Contains(error, Init([argument], expected: 1));
    }

    [Theory]
    [InlineData("10.0.0")]
    [InlineData("127.0.0")]
    public void All_members_encrypt_the_backup_with_one_key(string network)
    {
        string steps = Init("--backup-to=/mnt/copies", $"a={network}.1", $"b={network}.2");

        // A mount point exists already, and belongs to root.
        Assert.Equal(network == "10.0.0", steps.Contains("  mkdir -p -m 700 /mnt/copies && chown etcd /mnt/copies\n"));
        Assert.Contains("  etcdctl doctor\n", steps);
        Assert.DoesNotContain("Not copied", Init($"c={network}.3"));

        string key = File.ReadAllText(_temp["ca/backup.key"]);
        Assert.Equal(32, Convert.FromBase64String(key).Length);
        foreach (string name in (string[])["a", "b", "c"])
        {
            EtcdOptions options = Options(name);
            Assert.Equal("/mnt/copies", options.Backup.Location);
            Assert.Equal(options.Tls.Client.KeyFile.Replace("server.key", "backup.key"), options.Backup.KeyFile);
            Assert.Equal(key, File.ReadAllText(_temp[$"{name}/backup.key"]));
            string unit = File.ReadAllText(Directory.GetFiles(_temp[name], "*.service").Single());
            Assert.Contains("ReadWritePaths=-/mnt/copies\n", unit);
        }
    }

    private string Config(string member) => _temp[$"{member}/etcd.conf.yml"];

    private EtcdOptions Options(string member) => Start.With("--config-file", Config(member)).Options;

    private void Edit(string member, string old, string text) =>
        File.WriteAllText(Config(member), File.ReadAllText(Config(member)).Replace(old, text));

    private HashSet<string> Revoked(string member) =>
        [.. new RevocationList(Options(member).Tls.Client.CrlFile, new RecordingLog()).Serials];

    private string Serial(string client)
    {
        using X509Certificate2 certificate =
            X509CertificateLoader.LoadCertificateFromFile(_temp[$"clients/{client}/client.crt"]);
        return certificate.SerialNumber;
    }

    private string Init(params string[] arguments) => Init(arguments, expected: 0);

    private string Init(string[] arguments, int expected)
    {
        using var output = new MemoryStream();
        int code = new InitCommand(new StandardStreams(output, output))
            .Run(["init", "--dir", _temp.Path, .. arguments]);
        string text = Encoding.UTF8.GetString(output.ToArray());
        Assert.True(code == expected, text);
        return text;
    }
}
