using static Netcd.Bench.Interfaces.SampleKeys;

namespace Netcd.Bench.Interfaces;

/// <summary>Uses of the JSON gateway, the monitoring pages and the v2 API.</summary>
internal static class HttpUses
{
    private static readonly string AllKeys = $"\"key\":\"{Base64(Prefix)}\",\"range_end\":\"{Base64(PrefixEnd)}\"";
    private static readonly string Form = "value=" + new string('v', 256);

    public static IEnumerable<Use> Json { get; } =
    [
        Use.OfCalls("JSON: N gets", 25, static (stage, n) =>
            stage.Http.PostAsync("/v3/kv/range", $"{{\"key\":\"{Base64(Scattered(n, stage.Keys))}\"}}")),
        Use.OfAllKeys("JSON: list of N keys", static stage => stage.Http.PostAsync("/v3/kv/range", $"{{{AllKeys}}}")),
        Use.OfAllKeys("JSON: watch of a history of N changes", static stage => stage.Http.PostAsync(
            "/v3/watch", $"{{\"create_request\":{{{AllKeys},\"start_revision\":1}}}}", until: Base64(Last)), calls: 3),
        new("JSON: N lease renewals", 25, static async (stage, count) =>
        {
            string lease = $"{{\"ID\":{await stage.Grpc.GrantAsync()}}}";
            return await stage.RepeatAsync(count, _ => stage.Http.PostAsync("/v3/lease/keepalive", lease));
        }),
        Use.OfCalls("JSON: N puts", 25, static (stage, n) => stage.Http.PostAsync(
            "/v3/kv/put", $"{{\"key\":\"{Base64($"/json/{n}")}\",\"value\":\"{Value(n).ToBase64()}\"}}")),
        Use.OfCalls("HTTP: N health checks", 50, static (stage, _) => stage.Http.GetAsync("/health")),
        Use.OfCalls("HTTP: N scrapes of the metrics", 250, static (stage, _) => stage.Http.GetAsync("/metrics")),
    ];

    public static Setup V2 { get; } = new(
    [
        Use.OfCalls("v2: N gets", 10, static (stage, n) => stage.Http.GetAsync($"/v2/keys{Scattered(n, stage.Keys)}")),
        Use.OfAllKeys("v2: recursive list of N keys", static stage =>
            stage.Http.GetAsync($"/v2/keys{Prefix}?recursive=true")) with { Divisor = 5 },
        Use.OfCalls("v2: N puts", 25, static (stage, n) => stage.Http.PutFormAsync($"/v2/keys/put/{n}", Form)),
    ])
    {
        IsV2 = true,
        KeyDivisor = 5,
        PrepareAsync = static stage =>
            Stage.RunAsync(stage.Keys, n => stage.Http.PutFormAsync($"/v2/keys{Key(n)}", Form), clients: 50),
    };

    public static string Base64(string text) => Bytes(text).ToBase64();
}
