using System.Security.Cryptography.X509Certificates;
using System.Text;
using Netcd.Etcd.Init;
using Netcd.Etcd.Tests.Support;
using Netcd.Server.Hosting;
using Netcd.Server.Logging;
using Netcd.TestSupport;

namespace Netcd.Etcd.Tests.Init;

/// <summary>The files that <c>etcd init</c> writes, and what it does about mistakes.</summary>
public sealed class InitTests : IDisposable
{
    private readonly TempFolder _temp = new();

    private string Out => _temp["out"];

    public void Dispose() => _temp.Dispose();

    [Fact]
    public void The_server_takes_the_configuration_without_a_complaint()
    {
        Run("a=10.0.0.1", "b=node-b.example.com", "c=fd00::3");
        foreach (string name in (string[])["a", "b", "c"])
        {
            Start start = Start.With("--config-file", Path.Join(Out, name, "etcd.conf.yml"));
            EtcdOptions options = start.Options;
            Assert.Equal(name, options.Name);
            Assert.True(options.Tls.Client.ClientCertAuth && options.Tls.Peer.ClientCertAuth);
            Assert.Equal("a=https://10.0.0.1:2380,b=https://node-b.example.com:2380,c=https://[fd00::3]:2380", options.Cluster.InitialCluster);
            Assert.DoesNotContain(start.Log, static line => line.Message.Contains("unknown key", StringComparison.Ordinal));
        }
    }

    [Fact]
    public void Certificates_fit_their_hosts_and_members_have_an_authority_of_their_own()
    {
        Run("--user", "alice", "--client", "patroni", "--days", "30", "a=10.0.0.1");
        using X509Certificate2 server = X509CertificateLoader.LoadCertificateFromFile(Path.Join(Out, "a/server.crt"));
        using X509Certificate2 alice = X509CertificateLoader.LoadCertificateFromFile(Path.Join(Out, "clients/alice/client.crt"));
        Assert.True(server.MatchesHostname("10.0.0.1"));
        Assert.Equal("alice", alice.GetNameInfo(X509NameType.SimpleName, forIssuer: false));
        using X509Certificate2 patroni = X509CertificateLoader.LoadCertificateFromFile(Path.Join(Out, "clients/patroni/client.crt"));
        Assert.Equal("O=etcd", patroni.Subject);
        Assert.InRange(server.NotAfter, DateTime.Now.AddDays(29), DateTime.Now.AddDays(31));
        Assert.True(IsSignedBy("a/server.crt", "a/ca.crt") && IsSignedBy("clients/alice/client.crt", "a/ca.crt") && IsSignedBy("a/peer.crt", "a/peer-ca.crt"));
        Assert.False(IsSignedBy("clients/alice/client.crt", "a/peer-ca.crt"));
    }

    [Fact]
    public void The_unit_for_another_machine_lets_systemd_find_the_program()
    {
        Run("a=10.0.0.1");

        Assert.Contains("\nExecStart=etcd --config-file ", File.ReadAllText(Path.Join(Out, "a/etcd.service")));
    }

    [Fact]
    public void The_generated_files_require_the_volume_and_keep_history()
    {
        Run("--data-dir=/srv/etcd", "a=10.0.0.1");

        Assert.Contains("\nRequiresMountsFor=/srv/etcd\n", File.ReadAllText(Path.Join(Out, "a/etcd.service")));
        var member = Start.With("--config-file", Path.Join(Out, "a/etcd.conf.yml")).Options.Member;
        Assert.Equal((0, true), (member.AutoCompactionBytes, member.CompactsEarly));
    }

    [Fact]
    public void Nobody_else_may_read_what_it_makes()
    {
        Run("a=10.0.0.1");
        if (OperatingSystem.IsWindows())
        {
            return;
        }

        foreach (string path in Directory.GetFileSystemEntries(Out, "*", SearchOption.AllDirectories).Prepend(Out).Where(static path => Directory.Exists(path) || path.EndsWith(".key", StringComparison.Ordinal)))
        {
            UnixFileMode run = Directory.Exists(path) ? UnixFileMode.UserExecute : UnixFileMode.None;
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite | run, File.GetUnixFileMode(path));
        }
    }

    [Fact]
    public void What_is_there_stays_and_what_is_missing_is_made()
    {
        Run("a=10.0.0.1", "b=10.0.0.2", "c=10.0.0.3");
        Dictionary<string, string> before = Files();
        Assert.Contains("nothing was changed", Run());
        Assert.Equal(before, Files());

        File.Delete(Path.Join(Out, "a/server.crt"));
        File.Delete(Path.Join(Out, "a/server.key"));
        Run();
        Assert.Equal(["a/server.crt", "a/server.key"], Files().Where(file => before[file.Key] != file.Value).Select(static file => file.Key).Order());
        Assert.True(IsSignedBy("a/server.crt", "a/ca.crt"));
    }

    [Fact]
    public void A_new_member_gets_the_settings_that_the_others_share()
    {
        Run("a=10.0.0.1", "b=10.0.0.2");
        foreach (string name in (string[])["a", "b"])
        {
            string path = Path.Join(Out, name, "etcd.conf.yml");
            File.WriteAllText(path, File.ReadAllText(path).Replace("8589934592", "9000000000")
                + $"backup-to: /copies\r\nlog-outputs:\n- stdout\nwal-dir: /{name}\ntake-over-from: abc\n");
        }

        Assert.Contains("depends on the member: wal-dir.", Run("c=10.0.0.3"));

        EtcdOptions added = Start.With("--config-file", Path.Join(Out, "c/etcd.conf.yml")).Options;
        Assert.Equal(("/copies", 9000000000), (added.Backup.Location, added.Storage.QuotaBytes));
        Assert.Equal(("stdout", "", ""), (added.Log.Outputs.Single(), added.WalDir, added.Member.TakeOverFrom));
    }

    [Fact]
    public void A_machine_that_takes_the_place_of_another_joins_the_cluster()
    {
        Run("a=10.0.0.1", "b=10.0.0.2", "c=10.0.0.3");
        Directory.Delete(Path.Join(Out, "c"), recursive: true);
        Assert.Contains("etcdctl member replace c --peer-urls=https://10.0.0.4:2380\n", Run("c=10.0.0.4"));
        Assert.Contains("10.0.0.2:2379,https://10.0.0.4:2379\n", Files()["clients/root/etcdctl.env"]);
        ClusterOptions cluster = Start.With("--config-file", Path.Join(Out, "c/etcd.conf.yml")).Options.Cluster;
        Assert.Equal("a=https://10.0.0.1:2380,b=https://10.0.0.2:2380,c=https://10.0.0.4:2380", cluster.InitialCluster);
        Assert.False(cluster.IsNew);
    }

    [Fact]
    public void A_replacement_with_another_name_removes_the_old_member()
    {
        Run("a=10.0.0.1", "b=10.0.0.2", "c=10.0.0.3");
        Directory.Delete(Path.Join(Out, "c"), recursive: true);

        Assert.Contains("in a run of its own", Run(["c=10.0.0.4", "d=10.0.0.5"], expected: 1));
        Assert.Contains("etcdctl member replace c --name=d ", Run("d=10.0.0.4"));
    }

    [Fact]
    public void Members_join_one_after_the_other_with_the_directories_of_the_others()
    {
        Run("--data-dir=/data/etcd", "a=10.0.0.1", "b=10.0.0.2", "c=10.0.0.3");

        string steps = Run("d=10.0.0.4", "e=10.0.0.5");

        Assert.Matches(
            "(?s)add d --learner .*install -d .* /data/etcd.*systemctl .*member promote .*add e --learner .*promote ",
            steps);
        Assert.DoesNotContain("10.0.0.5", Files()["d/etcd.conf.yml"]);
        Assert.Contains("d=https://10.0.0.4:2380,e=https://10.0.0.5:2380", Files()["e/etcd.conf.yml"]);
    }

    [Fact]
    public void A_renewal_extends_the_CA_and_both_generations_trust_each_other()
    {
        Run("--days=30", "--client=patroni", "a=10.0.0.1");
        File.Copy(Path.Join(Out, "a/ca.crt"), Path.Join(Out, "old.crt"));
        Array.ForEach(Directory.GetFiles(Path.Join(Out, "a"), "server.*"), File.Delete);

        string steps = Run("--days=365");

        using X509Certificate2 server = X509CertificateLoader.LoadCertificateFromFile(Path.Join(Out, "a/server.crt"));
        Assert.True(server.NotAfter > DateTime.Now.AddDays(360));
        Assert.Equal(Files()["ca/ca.crt"], Files()["clients/patroni/ca.crt"]);
        Assert.True(IsSignedBy("a/server.crt", "old.crt") && IsSignedBy("clients/root/client.crt", "a/ca.crt"));
        Assert.Matches("(?s)ssh root@10.0.0.1 .*--days 365 --client patroni --user root", steps);
    }

    [Fact]
    public void A_client_is_never_silently_left_without_a_certificate()
    {
        Assert.Contains("shop/etcdctl.env", Run() + Run("--user=shop"));
        Array.ForEach(Directory.GetFiles(Path.Join(Out, "clients/shop"), "client.*"), File.Delete);

        Assert.Contains("add --user shop", Run([], expected: 1));
    }

    [Theory]
    [InlineData("a", "write NAME=ADDRESS, for example a=10.0.0.1")]
    [InlineData("a=https://10.0.0.1:2380", "Give no scheme and no port")]
    [InlineData("a=10.0.0.1:2380", "Give no scheme and no port")]
    [InlineData("a=0.0.0.0", "give the address of the machine")]
    [InlineData("../a=10.0.0.1", "cannot be the name of a member")]
    [InlineData("ca=10.0.0.1", "cannot be the name of a member")]
    [InlineData("a=10.0.0.1 a=10.0.0.2", "two members have the name a")]
    [InlineData("a=10.0.0.1 b=10.0.0.1", "each member needs its own")]
    [InlineData("a=10.0.0.1 b=127.0.0.1", "members on other machines cannot reach 127.0.0.1")]
    [InlineData("--user ../x", "cannot be the name of a client")]
    [InlineData("--client root", "root cannot have both")]
    [InlineData("--days 0", "--days must be between 1 and 36500")]
    [InlineData("--config-dir etc", "must begin with /")]
    [InlineData("--size 3", "unknown flag: --size")]
    [InlineData("--usr app", "Did you mean --user")]
    public void Mistakes_name_the_remedy_and_write_nothing(string arguments, string remedy)
    {
        Assert.Contains(remedy, Run(arguments.Split(' '), expected: 1));
        Assert.False(Directory.Exists(Out));
    }

    [Fact]
    public void A_changed_address_gets_the_advice_to_keep_the_directory()
    {
        Run("a=127.0.0.1");

        string error = Run(["a=127.0.0.2"], expected: 1);

        Assert.Contains($"move {Path.Join(Out, "a")} aside", error);
        Assert.DoesNotContain("remove", error);
    }

    private Dictionary<string, string> Files() =>
        Directory.GetFiles(Out, "*", SearchOption.AllDirectories).ToDictionary(path => Path.GetRelativePath(Out, path), File.ReadAllText);

    private bool IsSignedBy(string certificate, string authority)
    {
        using X509Certificate2 subject = X509CertificateLoader.LoadCertificateFromFile(Path.Join(Out, certificate));
        using X509Certificate2 root = X509CertificateLoader.LoadCertificateFromFile(Path.Join(Out, authority));
        using var chain = new X509Chain { ChainPolicy = { TrustMode = X509ChainTrustMode.CustomRootTrust, RevocationMode = X509RevocationMode.NoCheck } };
        chain.ChainPolicy.CustomTrustStore.Add(root);
        return chain.Build(subject);
    }

    private string Run(params string[] arguments) => Run(arguments, expected: 0);

    private string Run(string[] arguments, int expected)
    {
        using var output = new MemoryStream();
        int code = new InitCommand(new StandardStreams(output, output)).Run(["init", "--dir", Out, .. arguments]);
        string text = Encoding.UTF8.GetString(output.ToArray());
        Assert.True(code == expected, text);
        return text;
    }
}
