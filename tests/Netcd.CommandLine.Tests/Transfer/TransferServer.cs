using System.Text;
using Netcd.Client;
using Netcd.Client.Kv;
using Netcd.CommandLine.Commands;
using Netcd.CommandLine.Tests.Scripting;
using Netcd.Processes;

namespace Netcd.CommandLine.Tests.Transfer;

/// <summary>A server with lower request limits than the defaults. Each test uses a prefix of its own.</summary>
[CollectionDefinition(nameof(TransferServer))]
public sealed class TransferServer : IAsyncLifetime, ICollectionFixture<TransferServer>
{
    private EtcdProcess _process = null!;

    public EtcdClient Client { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        // Other systems skip the tests that use the server, but still create this fixture.
        if (!OperatingSystem.IsLinux())
        {
            return;
        }

        _process = await EtcdProcess.StartAsync(
            NetcdServer.Path, new EtcdOptions { Arguments = ["--max-txn-ops=100", "--max-request-bytes=500000"] });
        Client = new EtcdClient(
            new EtcdClientOptions { Endpoints = [_process.ClientUrl], RequestTimeout = TimeSpan.FromMinutes(1) });
    }

    public async Task DisposeAsync()
    {
        await (Client?.DisposeAsync() ?? default);
        await (_process?.DisposeAsync() ?? default);
    }

    /// <summary>Turns pairs such as <c>a=1</c> into lines of an import.</summary>
    internal static string Lines(params IEnumerable<string> pairs) => string.Concat(
        pairs.Select(static pair => $"{{\"key\":\"{pair.Replace("=", "\",\"value\":\"")}\"}}\n"));

    internal Task<ToolRun> RunAsync(params string[] words) => RunAsync([], words);

    internal Task<ToolRun> ImportAsync(string input, params string[] flags) =>
        RunAsync(Encoding.UTF8.GetBytes(input), ["import", "-", .. flags]);

    internal Task<ToolRun> RunAsync(byte[] input, params string[] words) =>
        RunAsync(new ToolRun { Input = input }, words);

    internal Task<ToolRun> RunAsync(ToolRun run, params string[] words) =>
        run.RunAsync(["etcdctl", $"--endpoints={_process.ClientUrl}", "--command-timeout=60s", .. words]);

    /// <summary>Runs the command that a run has printed. Bash splits its words, and the tools run in process.</summary>
    internal static Task FollowAdviceAsync(ToolRun adviser) => FollowAdviceAsync(adviser.Error, adviser.Environment);

    /// <inheritdoc cref="FollowAdviceAsync(ToolRun)"/>
    internal static async Task FollowAdviceAsync(string advice, Dictionary<string, string>? environment = null)
    {
        string line = advice.Split('\n').Single(static l => l.StartsWith("  etcdctl", StringComparison.Ordinal));
        foreach (string pipeline in line.Split(" && "))
        {
            byte[] piped = [];
            foreach (string command in pipeline.Split(" | "))
            {
                byte[] words = ProcessRunner.Run("bash", ["-c", $@"printf '%s\0' {command}"], TimeSpan.FromMinutes(1))
                    .Stdout;
                var run = await new ToolRun { Input = piped, Environment = environment ?? [] }
                    .RunAsync(ArgumentBytes.Decode(words).Split('\0')[..^1]);
                Assert.True(run.ExitCode == 0, $"{line}: {run}");
                piped = run.Bytes;
                if (command.Split("--undo-keys=") is [_, var list])
                {
                    File.Delete(list);
                }
            }
        }
    }

    /// <summary>Returns the keys below a prefix in the form <c>a=1 b=2</c>.</summary>
    internal async Task<string> ContentAsync(string prefix) => string.Join(
        ' ',
        (await Client.Kv.GetAsync(KeyRange.Prefix(prefix))).Kvs
        .Select(pair => $"{pair.Key.ToStringUtf8()[prefix.Length..]}={pair.Value.ToStringUtf8()}"));

    internal async Task<long> RevisionAsync() => (await Client.Kv.GetAsync("any")).Header.Revision;
}
