using System.Text;
using Google.Protobuf;
using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Tests.Scripting;
using Netcd.Protocol.Mvcc;
using Netcd.TestSupport;
using static Netcd.CommandLine.Tests.Transfer.TransferServer;

namespace Netcd.CommandLine.Tests.Transfer;

[Collection(nameof(TransferServer))]
public sealed class ImportUndoTests(TransferServer server)
{
    private static readonly string[] Pieces = ["a", "b", "/", "'", "; ", "$x", "\n", "é", "è", "-", "\udcff", "\0"];

    [LinuxTheory]
    [InlineData("a", "shop.jsonl", false)]
    [InlineData("b", "slip-b/", false)]
    [InlineData("c", "slip-c/open slip-c/", false)]
    [InlineData("d", "slip-d/open slip-d/already-undone", true)]
    public async Task An_undo_fails_if_its_arguments_are_not_keys(string name, string arguments, bool isUndone)
    {
        long revision = (await server.Client.Kv.PutAsync($"slip-{name}/open", "yes")).Header.Revision;
        await server.Client.Kv.PutAsync($"slip-{name}/open", "no");

        ToolRun run = await server.RunAsync(new ToolRun(), ["import", $"--undo={revision}", .. arguments.Split(' ')]);

        Assert.Contains($"exists neither at revision {revision} nor now", run.Error);
        Assert.Equal(isUndone, run.ExitCode == 0);
        Assert.Equal(isUndone ? "open=yes" : "open=no", await server.ContentAsync($"slip-{name}/"));
    }

    [LinuxFact]
    public async Task The_printed_command_undoes_a_random_import_but_no_write_of_another_client()
    {
        long lease = (await server.Client.Leases.GrantAsync(3000)).ID;
        int undone = 0;
        for (int seed = 0; seed < 60; seed++)
        {
            var random = new Random(seed);
            string root = $"{(seed % 5 == 0 ? "-" : "")}undo{seed}/";
            string prefix = $"{root}{string.Concat(random.GetItems(Pieces[..^1], random.Next(3)))}/";
            int size = seed % 10 == 0 ? 400 : random.Next(1, 8);
            await server.ImportAsync(Keys(random, prefix, size, lease) + Lines($"{root}z=neighbor"));
            Dictionary<ByteString, KeyValue> expected = await ReadAsync(root);
            string input = $$"""{"export":"begin"}{{Keys(random, prefix, size, lease)}}{"export":"end"}""";

            ToolRun run = await server.ImportAsync(
                input, "--prune", $"--prefix={prefix}", $"--overwrite={seed % 4 > 0}", $"--force={seed % 3 == 0}");

            Assert.True(run.ExitCode <= 1, $"seed {seed}: {run}");
            if (run.Error.Contains(" changed") || run.Error.Contains(" deleted"))
            {
                await WriteBesideAsync(random, root, prefix, expected);
                await FollowAdviceAsync(run);
                Assert.True(ContentOf(expected).SetEquals(ContentOf(await ReadAsync(root))), $"seed {seed}: {run}");
                undone++;
            }
        }

        Assert.InRange(undone, 50, 60);
    }

    [LinuxFact]
    public async Task An_undo_leaves_the_directories_between_the_imported_ones_alone()
    {
        await server.ImportAsync(Lines("wide1/a=1", "wide2/a=1"));
        ToolRun run = await server.ImportAsync(Lines("wide1/a=2", "wide1/b=2", "wide3/a=2"), "--overwrite");
        await server.Client.Kv.PutAsync("wide2/a", "later");

        await FollowAdviceAsync(run);

        Assert.Equal("1/a=1 2/a=later", await server.ContentAsync("wide"));
    }

    [LinuxFact]
    public async Task An_undo_names_the_variables_that_it_needs_instead_of_repeating_them()
    {
        await server.ImportAsync(Lines("variable/a=1"));
        var run = new ToolRun
        {
            Input = Encoding.UTF8.GetBytes(Lines("variable/a=2")),
            Environment = { ["ETCDCTL_ENDPOINTS"] = server.Client.Options.Endpoints[0] },
        };

        await run.RunAsync("etcdctl", "import", "--command-timeout=60s", "--overwrite", "-");

        Assert.DoesNotContain("--endpoints", run.Error);
        Assert.Contains("with the same ETCDCTL_ENDPOINTS", run.Error);
        await FollowAdviceAsync(run);
        Assert.Equal("a=1", await server.ContentAsync("variable/"));
    }

    [LinuxFact]
    public async Task An_interrupted_import_reports_its_writes_and_their_undo()
    {
        string input = Lines(Enumerable.Range(100, 300).Select(static i => $"halt/{i}=old"));
        await server.ImportAsync(input);
        var run = new ToolRun { Input = Encoding.UTF8.GetBytes(input.Replace("old", "new")), InterruptAt = "atomic" };

        await server.RunAsync(run, "import", "--overwrite", "-");

        Assert.Equal(130, run.ExitCode);
        Assert.Matches("(?s)Import: 1 changed.*Replaced 1 key: \"halt/100\".*interrupted. 1 of 300", run.Error);
        await server.Client.Kv.PutAsync("halt/200", "later");
        await FollowAdviceAsync(run);
        Assert.DoesNotContain("new", await server.ContentAsync("halt/"));
        Assert.Equal("=later", await server.ContentAsync("halt/200"));
    }

    private static HashSet<(ByteString, ByteString, long)> ContentOf(Dictionary<ByteString, KeyValue> pairs) =>
        [.. pairs.Values.Select(static pair => (pair.Key, pair.Value, pair.Lease))];

    private async Task<Dictionary<ByteString, KeyValue>> ReadAsync(string prefix) =>
        (await server.Client.Kv.GetAsync(KeyRange.Prefix(prefix))).Kvs.ToDictionary(static pair => pair.Key);

    /// <summary>Creates, changes and deletes keys that the import left alone, and expects those changes.</summary>
    private async Task WriteBesideAsync(
        Random random, string root, string prefix, Dictionary<ByteString, KeyValue> expected)
    {
        IEnumerable<ByteString> untouched = (await ReadAsync(root)).Values
            .Where(pair => expected.GetValueOrDefault(pair.Key)?.ModRevision == pair.ModRevision)
            .Select(static pair => pair.Key);
        ByteString created = ByteString.CopyFrom(ArgumentBytes.Encode(prefix + "another"));
        foreach (ByteString key in untouched.Take(5).Append(created).ToArray())
        {
            if (key != created && random.Next(2) == 0)
            {
                await server.Client.Kv.DeleteAsync(new EtcdBytes(key));
                expected.Remove(key);
            }
            else
            {
                await server.Client.Kv.PutAsync(new EtcdBytes(key), "later");
                expected[key] = new KeyValue { Key = key, Value = ByteString.CopyFromUtf8("later") };
            }
        }
    }

    private static string Keys(Random random, string prefix, int count, long lease) => string.Concat(
        Enumerable.Range(0, count).Select(_ => string.Concat(random.GetItems(Pieces, random.Next(1, 4)))).Distinct()
            .Select(name => $$"""
                {"key_base64":"{{Convert.ToBase64String(ArgumentBytes.Encode(prefix + name))}}",
                "value":"{{random.Next(3)}}","lease":"{{(name is "a" or "'" or "\n" ? lease : 0):x}}"}
                """));
}
