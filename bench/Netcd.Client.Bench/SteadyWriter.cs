namespace Netcd.Client.Bench;

/// <summary>The .NET client of bench/faults.py. bench/writer does the same with etcd's client.</summary>
internal static class SteadyWriter
{
    /// <summary>Starts a put every 20 ms, and prints its duration in milliseconds and whether it succeeded.</summary>
    public static async Task RunAsync(string[] endpoints)
    {
        await using var client = new EtcdClient(endpoints);
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(20));
        while (await timer.WaitForNextTickAsync())
        {
            _ = PutAsync(client);
        }
    }

    private static async Task PutAsync(EtcdClient client)
    {
        long started = Environment.TickCount64;
        Task put = client.PutAsync("k", "v");
        await put.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        Console.WriteLine($"{Environment.TickCount64 - started} {(put.IsCompletedSuccessfully ? "true" : "false")}");
    }
}
