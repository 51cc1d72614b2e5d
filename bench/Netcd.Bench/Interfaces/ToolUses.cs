using static Netcd.Bench.Interfaces.SampleKeys;

namespace Netcd.Bench.Interfaces;

/// <summary>Uses of etcdctl, etcdutl and the .NET clients. Only the cost of that program counts.</summary>
internal static class ToolUses
{
    private const int Runs = 3;

    public static Setup All { get; } = new(
    [
        GetAll("simple"),
        GetAll("json"),
        GetAll("fields"),
        GetAll("protobuf"),
        GetAll("simple", "--hex"),
        WatchAll("simple", Last),
        WatchAll("json", HttpUses.Base64(Last)),
        WatchAll("fields", Last),
        WatchAll("protobuf", Last),
        Commands("etcdctl", "get", Last),
        Commands("etcdctl", "put", "/tool", "value"),
        Commands("etcdctl", "member", "list", "-w", "table"),
        Commands("etcdctl", "endpoint", "status", "-w", "json"),
        Commands("etcdctl", "lease", "grant", "3600"),
        OfAllKeys("etcdctl snapshot save", static (stage, run) =>
            Ctl(stage, "snapshot", "save", stage.Files[$"{run}.db"])),
        OfAllKeys("etcdutl snapshot status", static (stage, _) => Utl(stage, "snapshot", "status", Snapshot(stage))),
        OfAllKeys("etcdutl snapshot restore", static (stage, run) => Restore(stage, $"restored-{run}")),
        new("etcdutl defrag of N keys", 1, static async (stage, _) =>
        {
            await ToolMeter.RunToEndAsync(Restore(stage, "stopped"));
            return await ToolMeter.RunAsync(Runs, _ => Utl(stage, "defrag", "--data-dir", stage.Files["stopped"]));
        }),
        NetcdOnly("etcdutl du", static (stage, _) => Utl(stage, "du", Snapshot(stage))),
        NetcdOnly("etcdctl du", static (stage, _) => Ctl(stage, "du", Prefix)),
        NetcdOnly("etcdctl diff", static (stage, _) => Ctl(stage, "diff", Prefix, "--from=1")),
        NetcdOnly("etcdctl export", static (stage, _) => Ctl(stage, "export", Prefix)),
        NetcdOnly("etcdctl export from a snapshot", static (stage, _) =>
            Ctl(stage, "export", Prefix, "--from", Snapshot(stage))),
        NetcdOnly("etcdctl import", static (stage, run) => Ctl(stage, "import", WriteExport(stage, run))),
        Client("N gets", "get", 5),
        Client("N puts", "put", 10),
        Client("list of N keys", "list", 1),
    ])
    { PrepareAsync = static stage => ToolMeter.RunToEndAsync(Ctl(stage, "snapshot", "save", Snapshot(stage))) };

    /// <summary>Returns a use that runs a short command of etcdctl many times.</summary>
    public static Use Commands(string way, params string[] arguments) => new(
        $"{way}: N times `{string.Join(' ', arguments.Where(static word => word[0] != '/'))}`",
        500,
        (stage, count) => ToolMeter.RunAsync(count, _ => Ctl(stage, arguments)));

    private static Use GetAll(string format, params string[] flags) => OfAllKeys(
        string.Join(' ', ["etcdctl get -w", format, .. flags]),
        (stage, _) => Ctl(stage, ["get", "--prefix", Prefix, "-w", format, .. flags])) with
    { LimitsMemory = true };

    private static Use WatchAll(string format, string marker) => new(
        $"etcdctl watch -w {format} of N changes",
        1,
        (stage, _) => ToolMeter.RunUntilAsync(
            Runs, marker, Ctl(stage, "watch", "--prefix", Prefix, "--rev=1", "-w", format)))
    { LimitsMemory = true };

    private static Use OfAllKeys(string name, Func<Stage, int, string[]> command) =>
        new($"{name} of N keys", 1, (stage, _) => ToolMeter.RunAsync(Runs, run => command(stage, run)));

    private static Use NetcdOnly(string name, Func<Stage, int, string[]> command) =>
        OfAllKeys(name, command) with { IsNetcdOnly = true };

    /// <summary>Compares a whole process that uses Netcd.Client with one that uses dotnet-etcd.</summary>
    private static Use Client(string name, string work, int divisor) => new(
        $".NET client beside dotnet-etcd: {name}", divisor, (stage, count) => ToolMeter.RunAsync(1, _ =>
        [
            Path.Combine(AppContext.BaseDirectory.Replace("Netcd.Bench", "Netcd.Client.Bench"), "Netcd.Client.Bench"),
            "repeat", work, $"{(work == "list" ? Runs : count)}", work == "list" ? Prefix : "/client",
            stage.Member.Process.ClientUrl, stage.Contestant == Contestant.Netcd ? "netcd" : "dotnet-etcd",
        ]));

    private static string WriteExport(Stage stage, int run)
    {
        string path = stage.Files["import.jsonl"];
        string Mark(string mark) => $$"""{"export":"{{mark}}","prefix":"/import/"}""";
        string Line(int n) => $$"""{"key":"/import/{{run}}{{Key(n)}}","value":"{{n:d250}}"}""";
        File.WriteAllLines(path, [Mark("begin"), .. Enumerable.Range(0, stage.Keys).Select(Line), Mark("end")]);
        return path;
    }

    private static string Snapshot(Stage stage) => stage.Files["snapshot.db"];

    private static string[] Restore(Stage stage, string directory) =>
        Utl(stage, "snapshot", "restore", Snapshot(stage), "--data-dir", stage.Files[directory]);

    private static string[] Utl(Stage stage, params string[] arguments) => [stage.Member.Kind.Etcdutl!, .. arguments];

    /// <summary>Returns a command line of etcdctl for the member.</summary>
    public static string[] Ctl(Stage stage, params string[] arguments) =>
    [
        stage.Member.Kind.Etcdctl,
        $"--endpoints={stage.Member.Process.ClientUrl}",
        .. stage.IsTls ? stage.Certificate.ClientFlags : [],
        .. arguments,
    ];
}
