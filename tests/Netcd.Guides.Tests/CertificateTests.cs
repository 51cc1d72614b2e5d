using Netcd.Guides.Tests.Shell;

namespace Netcd.Guides.Tests;

public sealed class CertificateTests
{
    private const string Setup = "etcd init --dir out --days 2 a=127.0.0.1 && . out/clients/root/etcdctl.env";
    private const string Server = "etcd --config-file out/a/etcd.conf.yml";
    private const string Put = "etcdctl --dial-timeout 30s --command-timeout 30s put key value";

    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    [ExtendedFact]
    public void TLS_works_for_a_user_without_a_home_directory()
    {
        const string withoutHome = "env -u HOME unshare --map-user=54321 ";
        using var shell = new GuideShell();
        Assert.True(shell.Run(Setup, Limit) == 0, shell.Output);
        shell.Open("server", withoutHome + Server);

        Assert.True(shell.Run(withoutHome + Put, Limit) == 0, shell.Output);
    }

    [ExtendedFact]
    public void Doctor_names_each_certificate_that_expires()
    {
        using var shell = new GuideShell();
        Assert.True(shell.Run(Setup, Limit) == 0, shell.Output);
        shell.Open("server", Server);

        Assert.Equal(1, shell.Run($"{Put} && etcdctl doctor", Limit));

        Assert.Contains("client.crt expires in", shell.Output);
        Assert.Contains("The --cert-file certificate of a expires in", shell.Output);
        Assert.Contains("The --peer-cert-file certificate of a expires in", shell.Output);
    }
}
