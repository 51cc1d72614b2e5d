namespace Netcd.Interop.Tests.Drills;

/// <summary>Mishaps in which the network works, but a member's address, data or clock is wrong.</summary>
internal static class IdentityDrills
{
    private const string WrongAdvice = "firewall|take-over|systemctl restart|clients of . were not checked";

    public static async Task AllAddressesChangeAsync(Operator person)
    {
        DrillCluster cluster = person.Cluster;
        await MoveAsync(cluster, "abc");
        await person.DiagnoseAsync("down", "wrong address for a", canWrite: false);
        Advice doctor = await person.DoctorAsync("down", "wrong address for a, b and c");
        Assert.Contains(cluster.PeerUrl('b'), doctor.Text);
        Assert.DoesNotMatch(WrongAdvice, doctor.Text);
        string log = await cluster['a'].LineAsync("no leader: too few members");
        Assert.Contains("etcdutl recover", log);
        Assert.DoesNotMatch(WrongAdvice, log);

        await cluster.KillAsync("abc");
        await cluster.RunAsync(doctor.Command("recover").Replace("DIRS", "out/?/data"));
        await cluster.RunAsync("for m in a b c; do mv out/$m/data $m.old && mv $m.new out/$m/data; done");
        await cluster.RestartAsync("abc");
    }

    public static async Task SingleMemberMovesAsync(Operator person)
    {
        await MoveAsync(person.Cluster, "a");
        Advice doctor = await person.DiagnoseAsync("healthy", "The peer URL of a is wrong");
        Assert.Contains("--peer-urls=https://HOST", doctor.Command("member add"));
        await person.Cluster.RunAsync(doctor.Command("member update"));
    }

    public static async Task OneAddressChangesAsync(Operator person)
    {
        await MoveAsync(person.Cluster, "c");
        await RecordAddressAsync(person, wrong: person.Cluster.PeerUrl('c'));

        // An outdated setting is harmless as long as the recorded URL works.
        person.Cluster.Configure("c", $"initial-advertise-peer-urls: {person.Cluster.PeerUrl('c')}");
        await person.Cluster.RestartAsync("c");
    }

    public static async Task MistypedUpdateAsync(Operator person)
    {
        string typo = person.Cluster.UrlOf('c', 3);
        await person.Cluster.RunAsync(
            $"etcdctl member update $(etcdctl member list | grep ', c,' | cut -d, -f1) --peer-urls={typo}");
        await RecordAddressAsync(person, typo);
    }

    public static async Task SwappedDisksAsync(Operator person)
    {
        await SwapAsync();
        Advice doctor = await person.DiagnoseAsync("degraded", "(?s)data of another member.*back on its own host");
        Assert.DoesNotMatch(WrongAdvice, doctor.Text);
        await SwapAsync();

        async Task SwapAsync()
        {
            await person.Cluster.KillAsync("bc");
            await person.Cluster.RunAsync("cd out && mv b/data disk && mv c/data b/data && mv disk c/data");
            await person.Cluster.RestartAsync("bc");
        }
    }

    public static async Task MistypedAddAsync(Operator person)
    {
        DrillCluster cluster = person.Cluster;
        string warning = await cluster.RunAsync($"etcdctl member add b --peer-urls={cluster.UrlOf('a', 3)}");
        Advice doctor = await person.DiagnoseAsync("down", "has never started", canWrite: false);
        Assert.DoesNotContain("member remove", doctor.Text);
        Assert.Contains($"--take-over-from={Assert.Single(doctor.Settings).Split('"')[1]}", warning);
        cluster.Configure("a", doctor.Settings);
        await cluster.RestartAsync("a");
    }

    /// <summary>A date before that of the certificates also cuts the member off.</summary>
    public static async Task WrongDateAsync(Operator person, string offset, string cause)
    {
        string library = await person.Cluster.RunAsync("ls /usr/lib/*/faketime/libfaketimeMT.so.1");
        await person.Cluster.RestartAsync(
            "c", $"LD_PRELOAD={library} FAKETIME={offset} DONT_FAKE_MONOTONIC=1 FAKETIME_FORCE_MONOTONIC_FIX=0");
        Advice doctor = await person.DiagnoseAsync("degraded", cause);
        Assert.Contains("ssh -t 127.0.0.3 'timedatectl status'", doctor.Text);
        Assert.DoesNotMatch(WrongAdvice, doctor.Text);
        if (offset.StartsWith('-'))
        {
            Assert.Contains("correct the clock", await person.Cluster['c'].LineAsync("no leader: too few members"));
        }

        await person.Cluster.RestartAsync("c");
    }

    private static async Task RecordAddressAsync(Operator person, string wrong)
    {
        Advice doctor = await person.DiagnoseAsync("degraded", $"(?s)wrong address for c.*dial {wrong}");
        Assert.DoesNotMatch(WrongAdvice, doctor.Text);
        await person.Cluster.RunAsync(doctor.Command("member update"));
    }

    private static Task MoveAsync(DrillCluster cluster, string members)
    {
        foreach (char member in members)
        {
            string url = cluster.UrlOf(member, 3);
            cluster.Configure($"{member}", $"listen-peer-urls: {url}", $"initial-advertise-peer-urls: {url}");
        }

        return cluster.RestartAsync(members);
    }
}
