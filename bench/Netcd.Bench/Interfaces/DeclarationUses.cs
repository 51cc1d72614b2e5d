using Netcd.Protocol.Rpc;
using static Netcd.Bench.Interfaces.SampleKeys;

namespace Netcd.Bench.Interfaces;

/// <summary>Uses of <c>auth apply</c> and <c>ls</c>. The costs of etcdctl and of the member both count.</summary>
internal static class DeclarationUses
{
    private const int KeysPerUnit = 24;
    private const int KeysPerTransaction = 100;
    private const int Listings = 10;

    /// <summary>The users have no passwords, because hashing them would hide every other cost.</summary>
    public static Setup Apply { get; } = new(
    [
        new("etcdctl auth apply of N users with a role each", 10, ApplyAsync) { IsNetcdOnly = true },
        new("etcdctl auth apply of N users that exist", 10, ApplyAsync) { IsNetcdOnly = true },
    ])
    { KeyDivisor = 50 };

    /// <summary>The full size has 1,200,000 keys. The first row lists the same entries at both sizes.</summary>
    public static Setup List { get; } = new(
    [
        new($"etcdctl ls of 70 prefixes above {KeysPerUnit} × N keys", 1, static (stage, _) =>
            MeasureAsync(stage, Listings, "ls", "/tree/")) { IsNetcdOnly = true },
        new($"etcdctl ls of a 70th of {KeysPerUnit} × N keys", 1, static (stage, _) =>
            MeasureAsync(stage, Listings, "ls", "/tree/0/")) { IsNetcdOnly = true },
    ])
    { PrepareAsync = FillAsync };

    private static Task FillAsync(Stage stage) => Stage.RunAsync(
        stage.Keys * KeysPerUnit / KeysPerTransaction,
        number => stage.Grpc.CallAsync("KV/Txn", new TxnRequest
        {
            Success =
            {
                Enumerable.Range(number * KeysPerTransaction, KeysPerTransaction)
                    .Select(static n => new RequestOp { RequestPut = new() { Key = Bytes($"/tree/{n % 70}/{n}") } }),
            },
        }),
        clients: 10);

    private static async Task<Cost> ApplyAsync(Stage stage, int count)
    {
        string[] names = [.. Enumerable.Range(0, count).Select(static number => $"tenant-{number}")];
        await File.WriteAllLinesAsync(stage.Files["auth.yml"],
        [
            "roles:", .. names.Select(static name => $"  {name}: [{{prefix: /{name}/, access: readwrite}}]"),
            "users:", .. names.Select(static name => $"  {name}: {{roles: [{name}]}}"),
        ]);
        return await MeasureAsync(stage, 1, "auth", "apply", stage.Files["auth.yml"]);
    }

    private static async Task<Cost> MeasureAsync(Stage stage, int runs, params string[] arguments)
    {
        TimeSpan tool = default;
        Cost member = await stage.MeasureAsync(async () => tool = (await ToolMeter.RunOnceAsync(
            () => Stage.RunAsync(runs, _ => ToolMeter.RunToEndAsync(ToolUses.Ctl(stage, arguments)), clients: 1))).Cpu);
        return member with { Cpu = member.Cpu + tool };
    }
}
