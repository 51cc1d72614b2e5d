using Netcd.Backup.Format;
using Netcd.Backup.Stores;
using Netcd.Processes;
using Netcd.TestSupport;

namespace Netcd.Backup.Tests;

public sealed class S3ServerTests : SdkTest, IDisposable
{
    private readonly S3Server _s3 = new();

    public void Dispose() => _s3.Dispose();

    [ExtendedTheory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Files_of_several_parts_and_lists_of_several_pages_are_whole(bool isMinio)
    {
        _s3.IsMinio = isMinio;
        string many = Directory.CreateDirectory(_s3.Bucket + "/etcd/é & co/many").FullName;
        Enumerable.Range(0, 1010).ToList().ForEach(i => File.WriteAllText($"{many}/{i}", "x"));
        await _s3.StartAsync();
        IBackupStore store = _s3.Open("s3://bucket/etcd/é & co/");
        _ = ReadAhead.Of(store, Enumerable.Range(0, isMinio ? 1010 : 0), i =>
        {
            store.Write($"many/{i}", ["x"u8.ToArray()]);
            return i;
        }).Count();
        byte[] content = new byte[(16 << 20) + 5];
        new Random(1).NextBytes(content);
        store.Write("t/large", content.Chunk(1_000_003).Select(static piece => (ReadOnlyMemory<byte>)piece));

        using var reader = new StoreReader(store, "t/large", []);
        Assert.True(content.AsSpan().SequenceEqual(reader.Take(content.Length)));
        byte[] end = new byte[100];
        Assert.Equal(content[^10..], end[..store.Read("t/large", content.Length - 10, end)]);
        Assert.Equal(["many", "t"], store.List("").Order());
        Assert.Equal(1010, store.List("many").Distinct().Count());
        Assert.Contains("999", store.ListAfter("many", "9985"));
        store.Delete("t/large");
        Assert.Throws<FileNotFoundException>(() => store.Read("t/large", 0, end));
        Assert.Contains(
            isMinio ? "must allow listing" : "create the bucket",
            Assert.Throws<IOException>(() => _s3.Open("s3://missing").List("")).Message);
        Assert.Contains("check AWS_ACCESS_KEY_ID", Assert.Throws<IOException>(() => _s3.Open("s3://bucket", "wrong").List("")).Message);
    }

    [ExtendedFact]
    public async Task A_member_serves_and_raises_the_alarm_while_its_bucket_is_away()
    {
        // Only a member without data waits for its location, which may hold the data that it has lost.
        await using EtcdProcess server =
            await EtcdProcess.StartAsync(NetcdServer.Path, new EtcdOptions { Environment = _s3.Variables });
        await server.RestartAsync(arguments: ["--backup-to=s3://bucket/etcd"]);
        Assert.Equal(0, Run(NetcdServer.Tools.Etcdctl!, "--endpoints", server.Endpoint, "put", "k", "v").ExitCode);
        await Soon.Async(server.Log.LineAsync("keys in the environment"));
        await Soon.Async(server.Log.LineAsync("backup is failing"));
        await Soon.TrueAsync(() => Run(NetcdServer.Tools.Etcdctl!, "--endpoints", server.Endpoint, "doctor")
            .StdoutText.Contains("The backup of n0 is failing", StringComparison.Ordinal));

        await _s3.StartAsync();
        await Soon.Async(server.Log.LineAsync("saved a full backup"));
        Assert.Equal(0, Run(NetcdServer.Tools.Etcdctl!, "--endpoints", server.Endpoint, "put", "k", "w").ExitCode);
        await server.TerminateAsync();
        CommandResult verified = Run(NetcdServer.Tools.Etcdutl!, "backup", "verify", "s3://bucket/etcd");
        Assert.True(verified.ExitCode == 0, $"{verified.StderrText}\n{server.Log.Tail()}");
        Assert.Contains("restored up to revision 3", verified.StdoutText);
    }

    private CommandResult Run(string program, params string[] arguments) =>
        ProcessRunner.Run(program, arguments, Ctl.Timeout, environment: _s3.Variables);
}
