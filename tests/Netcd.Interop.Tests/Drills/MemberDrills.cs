using System.Text.RegularExpressions;

namespace Netcd.Interop.Tests.Drills;

/// <summary>Mishaps of member c, during which the cluster keeps serving.</summary>
internal static class MemberDrills
{
    public static async Task LostDiskAsync(Operator person)
    {
        Advice doctor = await LoseDiskAsync(person);
        await person.Cluster.RunAsync("etcdctl snapshot save backup.db");
        Assert.Contains("initial-cluster-state: existing", (await person.FailToStartAsync('c')).Settings);
        await person.ReplaceAsync('c', doctor.Command("member replace"));
    }

    public static async Task DeletedDirectoryAsync(Operator person)
    {
        await person.Cluster.RunAsync("rm -r out/c/data");
        Advice doctor = await person.DiagnoseAsync("degraded", "The data directory of c was deleted");
        await person.Cluster.RunAsync(doctor.Command("snapshot save"));
        await person.Cluster.KillAsync("c");
        await person.ReplaceAsync('c', doctor.Command("member replace"));
    }

    public static async Task DamagedWalAsync(Operator person)
    {
        await person.Cluster.KillAsync("c");
        await person.Cluster.RunAsync("echo damaged | dd of=$(find out/c -name '*.wal') bs=1 seek=200 conv=notrunc");
        Advice log = await person.FailToStartAsync('c');
        Assert.Contains("is damaged", log.Text);
        await person.DiagnoseAsync("degraded", "(?s)Check the service log.*c is down");
        foreach (var directory in log.Json["directories-to-move-aside"]!.AsArray())
        {
            await person.Cluster.RunAsync($"mv {directory} {directory}.old");
        }

        await person.ReplaceAsync('c', log.Command("member replace"));
    }

    public static async Task InterruptedReplacementAsync(Operator person)
    {
        DrillCluster cluster = person.Cluster;
        ShellJob run = cluster.Start((await LoseDiskAsync(person)).Command("member replace"));
        string resume = Advice.CommandIn(await run.LineAsync("If this is interrupted"), "member replace");

        // No signal can be timed to fall between the removal and the addition, so the addition is undone instead.
        string added = Regex.Match(await run.LineAsync("waiting for member"), @"member (\w+)").Groups[1].Value;
        await run.KillAsync();
        await cluster.RunAsync($"etcdctl member remove {added}");
        await person.DoctorAsync("unknown", "If member replace was interrupted");
        string fromLog = (await person.FailToStartAsync('c')).Command("member replace");
        await cluster.RunAsync($"rm -r out/c/data && {fromLog} --dry-run");

        // The next interruption comes after the addition.
        await (run = cluster.Start(resume)).LineAsync("waiting for member");
        await run.KillAsync();
        await person.ConsoleAsync("healthy", "was added but has never started");
        Assert.Contains("initial-cluster-state: existing", (await person.FailToStartAsync('c')).Settings);

        // The next one comes before the promotion, and the last one after it.
        await (run = cluster.Start(resume)).LineAsync("waiting for member");
        await run.KillAsync();
        await person.StartAsToldAsync('c', run);
        await person.DiagnoseAsync("healthy", "c is a learner");
        await cluster.RunAsync(resume);
        Assert.Contains("Nothing is left to do", await cluster.RunAsync(resume));
    }

    public static async Task ExpiredCertificateAsync(Operator person)
    {
        await person.Cluster.RunAsync(
            "cd out && expire() { openssl x509 -in c/$1.crt -x509toreq -key c/$1.key -copy_extensions copy | "
            + "openssl x509 -req -copy_extensions copy -CA ca/$2.crt -CAkey ca/$2.key -days -1 -out old && "
            + "mv old c/$1.crt; } && expire server ca && expire peer peer-ca");
        await person.Cluster.RestartAsync("c");
        Advice doctor = await person.DiagnoseAsync("degraded", "certificate of c has expired");
        Assert.Contains("delete the member's server.* and peer.*", doctor.Text);
        await person.Cluster.RunAsync(
            "rm out/c/server.* out/c/peer.* && " + doctor.Command("init").Replace("DIR", "out"));
    }

    public static async Task QuotaFileTypoAsync(Operator person)
    {
        await person.Cluster.RunAsync("sed -i s/keys/kyes/ quotas");
        await person.DiagnoseAsync("healthy", "kyes.*cannot restart until you fix the file");
        person.Cluster.Configure("c", "log-level: fatal");
        Assert.Matches("quotas: line 1.*kyes", (await person.FailToStartAsync('c')).Text);
        await person.Cluster.RunAsync("sed -i s/kyes/keys/ quotas");
        await person.Cluster.RestartAsync("c");
    }

    private static async Task<Advice> LoseDiskAsync(Operator person)
    {
        await person.Cluster.KillAsync("c");
        await person.Cluster.RunAsync("rm -r out/c/data");
        return await person.DiagnoseAsync("degraded", "c is down");
    }
}
