namespace Netcd.Interop.Tests.Drills;

/// <summary>Mishaps that cost a cluster its quorum, seem to do so, or split it.</summary>
internal static class QuorumDrills
{
    private const string Password = "--cert=out/clients/ops/client.crt --key=out/clients/ops/client.key --user=root:p";

    public static async Task LostQuorumAsync(Operator person)
    {
        // The advice allows for the loss of writes that a lacks, so the writer uses only a in this drill.
        const string Cause = "Quorum lost: 1 of 3 members up";
        await person.Cluster.KillAsync("bc");
        Advice doctor = await person.DiagnoseAsync("down", Cause, canWrite: false);
        Assert.Matches("(?s)Restart [bc] or [bc].*take-over-accept-loss.* are lost", doctor.Text);
        Assert.Equal(doctor.Settings, (await person.DoctorAsync("down", Cause, Password)).Settings);
        await person.ConsoleAsync("down", "without a quorum", client: "ops");

        await person.Cluster.RestartAsync("a");
        Assert.Equal(doctor.Settings, (await person.DiagnoseAsync("down", Cause, canWrite: false)).Settings);
        Assert.Equal(doctor.Settings, (await person.DoctorAsync("down", Cause, Password)).Settings);

        await TakeOverAsync(person, "a", doctor);
        foreach (char member in "bc")
        {
            await person.ReplaceAsync(member, (await person.FailToStartAsync(member)).Command("member replace"));
        }
    }

    public static async Task ClosedPortsAsync(Operator person)
    {
        await ListenAsync(port: 2);
        Advice doctor = await person.DiagnoseAsync("degraded", "(?s)connections to b and c fail.*`listen-peer-urls`");
        Assert.DoesNotContain("take-over", doctor.Text);
        Assert.Contains(person.Cluster.PeerUrl('b'), await person.Cluster.RunAsync(doctor.Command("member list")));
        await ListenAsync(port: 0);

        Task ListenAsync(int port)
        {
            foreach (char member in "bc")
            {
                person.Cluster.Configure(
                    $"{member}",
                    $"listen-client-urls: {person.Cluster.UrlOf(member, port)}",
                    $"listen-peer-urls: {person.Cluster.UrlOf(member, port + 1)}");
            }

            return person.Cluster.RestartAsync("bc");
        }
    }

    public static async Task SeparateRestoresAsync(Operator person)
    {
        DrillCluster cluster = person.Cluster;
        await person.Writer.PauseForAsync(async () =>
        {
            await cluster.RunAsync("etcdctl put /registry/namespaces/default x && etcdctl snapshot save backup.db");
            await cluster.KillAsync("abc");
        });
        Assert.Matches("(?s)--initial-cluster.*--bump-revision", await cluster.RunAsync(
            "rm -r out/?/data; for m in a b c; do etcdutl snapshot restore backup.db --data-dir out/$m/data; done"));
        await cluster.RestartAsync("a");
        await cluster['a'].LineAsync("ready to serve client");
        Advice[] refusals = [await person.FailToStartAsync('b'), await person.FailToStartAsync('c')];
        await person.ConsoleAsync("degraded", "a was restored as a separate cluster");
        await cluster.RunAsync((await person.DoctorAsync("degraded", "a was restored")).Command("member update"));
        foreach ((char member, Advice refusal) in "bc".Zip(refusals))
        {
            await person.ReplaceAsync(member, refusal.Command("member replace"));
        }
    }

    /// <summary>Two members return to disk images, and reuse the third's terms and indexes for other writes.</summary>
    public static async Task RolledBackMajorityAsync(Operator person)
    {
        DrillCluster cluster = person.Cluster;
        await person.Writer.PauseForAsync(async () =>
        {
            await cluster.KillAsync("abc");
            await cluster.RunAsync("for m in a b; do cp -a out/$m/data $m.image; done");
            await StartAsync("abc");
            await cluster.RunAsync(
                "etcdctl put /leased-on-c saved --lease $(etcdctl lease grant 3600 | cut -d ' ' -f 2)");
            await cluster.RunAsync(
                $"etcdctl put /only-on-c saved && etcdctl --endpoints={cluster.ClientUrl('c')} put /synced x");
            long lostTerm = await TermAsync('c');

            // If c outlived the leader, it could enter another term.
            await cluster.KillAsync("c");
            await cluster.KillAsync("ab");
            await cluster.RunAsync("for m in a b; do rm -r out/$m/data && mv $m.image out/$m/data; done");
            await StartAsync("ab");

            // With a later term, c would win an election, and the others would stop because it contradicts their logs.
            while (await TermAsync('a') < lostTerm)
            {
                await cluster.KillAsync("ab");
                await StartAsync("ab");
            }
        });
        for (int i = 0; i < 20; i++)
        {
            await person.Writer.ExpectAsync(succeeds: true);
        }

        await cluster.RestartAsync("c");
        Task<int> exit = cluster['c'].ExitAsync();
        if (await Task.WhenAny(cluster['c'].LineAsync("different keys"), exit) == exit || exit.IsCompleted)
        {
            // A split vote has given the majority another term, so the logs themselves contradict each other.
            Assert.Contains("etcdctl member remove", cluster['c'].Text);
            await person.ReplaceAsync('c', "etcdctl member replace c");
            return;
        }

        Advice doctor = await person.DiagnoseAsync("degraded", "c keeps a database that had different keys");
        Assert.Contains("/only-on-c", await cluster.RunAsync(doctor.Command("import --dry-run") + " || test $? = 1"));
        await cluster.RunAsync("cp out/c/data/divergent/only-in-*.jsonl kept.jsonl");
        await cluster.RunAsync(
            "grep -E 'export|only-on-c' kept.jsonl | etcdctl import - && etcdctl get /only-on-c | grep saved");
        Assert.Contains("--include-expired", doctor.Text);
        await cluster.RunAsync("grep -E 'export|leased-on-c' kept.jsonl | etcdctl import --include-expired -");
        Assert.Contains("saved", await cluster.RunAsync("etcdctl get /leased-on-c"));
        await cluster.RunAsync($"{doctor.Command("snapshot restore")} --data-dir restored");
        await cluster.RunAsync("mv out/c/data/divergent/* .");

        async Task<long> TermAsync(char member) => long.Parse(await cluster.RunAsync(
            $"etcdctl --endpoints={cluster.ClientUrl(member)} endpoint status -w fields"
            + " | awk '$1 ~ /RaftTerm/ { term = $3 } END { print term }'"));

        async Task StartAsync(string members)
        {
            await cluster.RestartAsync(members);
            await Task.WhenAll(members.Select(member => cluster[member].LineAsync("ready to serve client")));
        }
    }

    public static async Task TakeoverAtBothSitesAsync(Operator person)
    {
        // The sites take turns running, so each sees what it would see across a broken link.
        DrillCluster cluster = person.Cluster;
        await cluster.KillAsync("cd");
        await TakeOverAsync(person, "ab", await person.DiagnoseAsync("down", "2 of 4 members up", canWrite: false));
        await cluster.KillAsync("ab");
        await cluster.RestartAsync("cd");
        await TakeOverAsync(person, "cd", await person.DoctorAsync("down", "2 of 4 members up"));
        await cluster.RestartAsync("ab");
        await person.ConsoleAsync("healthy", "Run etcdctl doctor with the endpoints of both sides");
        await AddAsync(person, "cd", await GiveUpAsync(person, "cd", clusters: 2));
    }

    private static async Task TakeOverAsync(Operator person, string survivors, Advice doctor)
    {
        person.Cluster.Configure(survivors, doctor.Settings);
        await person.Cluster.RestartAsync(survivors);
        await Task.WhenAll(survivors.Select(member => person.Cluster[member].LineAsync("ready to serve client")));
    }

    private static async Task<Advice> GiveUpAsync(Operator person, string members, int clusters)
    {
        DrillCluster cluster = person.Cluster;
        await person.Writer.ExpectAsync(succeeds: true);
        Advice split = await person.DoctorAsync("degraded", $"{clusters} separate clusters.*Decide which");
        Assert.Contains("separate clusters", await cluster.RunAsync("! etcdctl snapshot save any.db"));
        await cluster.RunAsync(split.Command("snapshot save").Replace("URL", cluster.ClientUrl(members[0])));
        await cluster.KillAsync(members);
        return split;
    }

    private static async Task AddAsync(Operator person, string members, Advice split)
    {
        Assert.Contains("remove `take-over-from`", split.Text);
        person.Cluster.Configure(members, "take-over-from");
        foreach (char member in members)
        {
            string command = split.Command("member replace").Replace("NAME", $"{member}");
            await person.ReplaceAsync(member, command.Replace("URL", person.Cluster.PeerUrl(member)));
        }
    }
}
