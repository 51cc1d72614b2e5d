using Netcd.Client;
using Netcd.Rpc;

namespace Netcd.Interop.Tests.Drills;

/// <summary>Mishaps with the space in the database and with the backup location.</summary>
internal static class StorageDrills
{
    public const string SmallQuota = "quota-backend-bytes: 8000000";

    public static async Task HistoryWithRetentionAsync(Operator person)
    {
        await FillAsync(person, static _ => "big");
        await person.DiagnoseAsync("healthy", "(?s)compacted early.*compacted the history early to free space");
    }

    public static async Task HistoryWithoutRetentionAsync(Operator person)
    {
        await FillAsync(person, static _ => "big");
        Advice doctor = await person.DiagnoseAsync("degraded", "permanently deletes the history", canWrite: false);
        await person.Cluster.RunAsync(doctor.Command("alarm disarm"));
    }

    public static async Task KeysAsync(Operator person)
    {
        await FillAsync(person, static number => $"big/{number}");
        Advice doctor = await person.DiagnoseAsync(
            "degraded", "would not free enough.*raise `quota-backend-bytes` in the configuration", canWrite: false);
        Assert.Contains("big/", await person.Cluster.RunAsync(doctor.Command("du")));
        person.Cluster.Configure("abc", "quota-backend-bytes: 80000000");
        await person.Cluster.RestartAsync("abc");
    }

    public static async Task UnwritableBackupAsync(Operator person)
    {
        // Permissions would not stop root, so the location leads into a file instead.
        await person.Cluster.RunAsync("ln -sfn quotas mount");
        await person.DiagnoseAsync("degraded", "(?s)can write to the location of `backup-to`.*backup failing on");
        Assert.Contains("mount", await person.Cluster['a'].LineAsync("the continuous backup is failing"));
        await person.Cluster.RunAsync("ln -sfn volume mount");
    }

    private static async Task FillAsync(Operator person, Func<int, string> keyOf)
    {
        await using var client = new EtcdClient(person.Cluster.OptionsOf("root", "a"));
        for (int i = 0; i < 400; i++)
        {
            try
            {
                await client.Kv.PutAsync(keyOf(i), new string('x', 50_000));
            }
            catch (RpcException e) when (e.Message.Contains("space exceeded", StringComparison.Ordinal))
            {
                return;
            }
        }
    }
}
