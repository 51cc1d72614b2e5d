using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.Interop.Tests.Support;
using Netcd.Protocol.Rpc;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.Differential;

/// <summary>
/// Runs generated commands with both etcdctl programs, each from the same keys. netcd's must leave the same keys as
/// upstream's, or fail and change nothing. <c>NETCD_TYPED_SEED</c> selects other commands.
/// </summary>
public sealed class TypedCommandTests
{
    private const int Commands = 150;

    private static readonly string[] Keys = ["/a", "/a b", "/a\u3000z", "/a\u00a0", "/b", "/d/x", "m", "true", "z"];

    private static readonly string[] Words =
    [
        .. Keys, "/a", "/b", "/d", "/new", "old", "", "-", "-5", "false", "1", "é", "a\vb", "x\u2028y", "it's", "q\"r",
        "a\\b", "#", "/a?x=1", "/a%20b", "/d/../a", "a+b&c", "$x",
    ];

    private static readonly Dictionary<string, string[]> V3Flags = new()
    {
        ["put"] = ["--prev-kv", "--ignore-value", "--ignore-lease", "--lease 0", "--lease=0", "--prev-kv true"],
        ["del"] = ["--prefix", "--from-key", "--prev-kv", "--range", "--prefix=false", "--prev-kv false"],
    };

    private static readonly Dictionary<string, string[]> V2Flags = new()
    {
        ["set"] =
        [
            "--ttl 900", "-ttl=900", "--swap-with-value old", "--swap-with-value=wrong", "-swap-with-value wrong",
            "--swap-with-index 1",
        ],
        ["mk"] = ["--ttl 900", "--in-order"],
        ["update"] = ["--ttl=900", "-ttl 900"],
        ["rm"] = ["--with-value old", "--with-value wrong", "--with-index=1", "--dir", "-r", "--recursive", "--r"],
        ["mkdir"] = ["--ttl 900"],
        ["rmdir"] = ["--dir"],
    };

    private readonly Random _random = new(int.Parse(Environment.GetEnvironmentVariable("NETCD_TYPED_SEED") ?? "1"));

    [ExtendedTheory]
    [InlineData("v3")]
    [InlineData("txn")]
    [InlineData("v2")]
    public async Task Both_leave_the_same_keys_or_ours_refuses_and_changes_nothing(string mode)
    {
        await using EtcdProcess server = await EtcdProcess.StartAsync(
            NetcdServer.Path, new EtcdOptions { Arguments = ["--enable-v2", "--unsafe-no-fsync"] });
        await using var client = new EtcdClient(new EtcdClientOptions
        {
            Endpoints = [server.Endpoint],
            RequestTimeout = Ctl.Timeout,
        });
        using var http = new HttpClient { BaseAddress = new(server.ClientUrl) };
        string api = mode == "v2" ? "2" : "3";
        Ctl upstream = new Ctl(RealEtcd.V35.Etcdctl, server.ClientUrl).With("ETCDCTL_API", api);
        Func<Task<string>> take = mode == "v2" ? () => TakeAsync(http) : () => TakeAsync(client);
        await take();
        string initial = await take();
        (List<string> differences, int changes) = ([], 0);
        for (int i = 0; i < Commands; i++)
        {
            string[] words = mode == "txn" ? ["txn"] : Command(mode == "v2" ? V2Flags : V3Flags);
            string input = mode == "txn" ? Transaction() : Pick("", "piped");
            CommandResult ours = OwnCtl.RunHere(words, Encoding.UTF8.GetBytes(input), server.ClientUrl, api);
            string actual = await take();
            if (ours.ExitCode != 0 && actual == initial)
            {
                continue;
            }

            upstream.Run(words, Encoding.UTF8.GetBytes(input));
            string expected = await take();
            changes += actual == initial ? 0 : 1;
            if (actual != expected)
            {
                differences.Add($"[{string.Join("] [", words)}] < {input}\n  etcd:  {expected}\n  netcd: {actual}");
            }
        }

        Assert.True(differences.Count == 0, string.Join('\n', differences));
        Assert.InRange(changes, Commands / 10, Commands);
    }

    /// <summary>Returns all keys, and puts the initial ones in their place.</summary>
    private static async Task<string> TakeAsync(EtcdClient client)
    {
        DeleteRangeRequest all = new() { Key = KeyRange.All.Start, RangeEnd = KeyRange.All.End, PrevKv = true };
        var taken = (await client.Kv.DeleteAsync(all)).PrevKvs;
        await client.Kv.Txn().Then([.. Keys.Select(static key => Operation.Put(key, "old"))]).CommitAsync();
        return string.Join(' ', taken.Select(static pair => $"[{pair.Key.ToStringUtf8()}={pair.Value.ToBase64()}]"));
    }

    /// <inheritdoc cref="TakeAsync(EtcdClient)"/>
    private static async Task<string> TakeAsync(HttpClient http)
    {
        JsonNode root = JsonNode.Parse(await http.GetStringAsync("/v2/keys/?recursive=true&sorted=true"))!["node"]!;
        await Task.WhenAll(Children(root).Select(async node =>
            (await http.DeleteAsync($"{PathOf($"{node["key"]}")}?recursive=true")).EnsureSuccessStatusCode()));
        await Task.WhenAll(Keys.Select(async key =>
            (await http.PutAsync($"{PathOf(key)}?value=old", null)).EnsureSuccessStatusCode()));

        // The names of keys that are created in order contain an index.
        return Regex.Replace(Describe(root), "[0-9]{20}", "N");

        static IEnumerable<JsonNode> Children(JsonNode node) => node["nodes"]?.AsArray().OfType<JsonNode>() ?? [];
        static string PathOf(string key) => $"/v2/keys/{Uri.EscapeDataString(key.TrimStart('/')).Replace("%2F", "/")}";
        static string Describe(JsonNode node) => $"[{node["key"]}={node["value"] ?? "DIR"}"
            + $"{(node["ttl"] is null ? "" : " TTL")}{string.Concat(Children(node).Select(Describe))}]";
    }

    private T Pick<T>(params T[] choices) => choices[_random.Next(choices.Length)];

    private string[] Command(Dictionary<string, string[]> flags)
    {
        string name = Pick([.. flags.Keys]);
        int count = (name is "put" or "set" or "mk" or "update" ? 2 : 1) + Pick(0, 0, 0, 0, 0, 0, 1, -1);
        List<string[]> parts =
            [.. Enumerable.Range(0, count).Select(i => (string[])[Pick(i == 0 ? Pick(Keys, Words) : Words)])];
        for (int i = Pick(0, 1, 1, 2); i > 0; i--)
        {
            string flag = _random.Next(8) == 0 ? Pick("--", "--", "--typo", "-h") : Pick(flags[name]);
            parts.Insert(_random.Next(parts.Count + 1), flag.Split(' '));
        }

        return [name, .. parts.SelectMany(static part => part)];
    }

    private string Transaction()
    {
        string condition = Pick(
            "", "", $"val({Quote(Pick(Keys))}){Blank()}={Blank()}\"old\"", $"ver({Quote(Pick(Words))}) = \"0\"",
            "val(\"/a\") = \"old\" && ver(\"/b\") = \"0\"");
        return $"{(condition.Length > 0 ? Line(condition) : "")}\n{Operation()}\n{Pick("", Operation())}\n";

        // Upstream's etcdctl hangs if a line asks for help.
        string Operation() => Line(string.Concat(Command(V3Flags).Where(static word => word != "-h").Select(
            (word, i) => i == 0 ? word : Blank() + Pick(word, word, word, Quote(word), $"'{word}'"))));
        string Blank() => _random.Next(10) == 0 ? Pick("\u00a0", "\u3000", "\v", "\f", "") : Pick(" ", "\t", "  ");
        string Line(string text) => Pick("", "", " ", "\u3000") + text + Pick("", "", "", " ", "\r", "\u00a0") + "\n";
        static string Quote(string word) => $"\"{word.Replace("\\", "\\\\").Replace("\"", "\\\"")}\"";
    }
}
