using Netcd.Interop.Tests.Support;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.DataDirectories;

/// <summary>Directories of either make from which something is missing, empty, or older than the rest: refused with every byte unchanged, or whole.</summary>
public sealed class LostFilesTests
{
    private const int Early = 30;
    private const int Late = 70;
    private static readonly string[] Parts = ["member/wal", "member/snap/db", "member/snap", "member/snap/*.snap"];

    [ExtendedTheory]
    [InlineData(true, false)]
    [InlineData(false, false)]
    [InlineData(true, true)]
    public async Task Each_part_lost_emptied_or_older(bool isOfRealEtcd, bool forceNewCluster)
    {
        using var folder = new TempFolder();
        string program = isOfRealEtcd ? RealEtcd.V35.Etcd : NetcdServer.Path;
        await using (EtcdProcess server = await EtcdProcess.StartAsync(program, new EtcdOptions { DataDirectory = folder["now"], Arguments = ["--snapshot-count", "20"] }))
        {
            Put(server, 0, Early);
            await server.TerminateAsync();
            Copy(folder["now"], folder["before"]);
            await server.RestartAsync();
            Put(server, Early, Late);
            await server.TerminateAsync();
        }

        foreach (string part in Parts)
        {
            foreach (string fate in (string[])["missing", "emptied", "older"])
            {
                string directory = folder["damaged"];
                Copy(folder["now"], directory);
                Damage(directory, folder["before"], part, fate);
                await CheckAsync(directory, forceNewCluster, $"{part} {fate}");
                Directory.Delete(directory, recursive: true);
            }
        }
    }

    [ExtendedTheory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_second_start_waits_until_the_directory_is_free_and_says_who_uses_it(bool isRealEtcdFirst)
    {
        await using EtcdProcess first = await EtcdProcess.StartAsync(isRealEtcdFirst ? RealEtcd.V35.Etcd : NetcdServer.Path);
        Put(first, 0, 1);
        int[] ports = FreePorts.Take(2);
        EtcdProcess second = EtcdProcess.Prepare(NetcdServer.Path, new EtcdOptions { DataDirectory = first.DataDirectory, Ports = (ports[0], ports[1]) });
        await using (second)
        {
            Task started = second.RestartAsync();
            string waiting = await second.Log.LineAsync("flocked by another process");
            Assert.Contains($"process {first.ProcessId} (etcd)", waiting, StringComparison.Ordinal);
            Assert.Contains(first.DataDirectory, waiting, StringComparison.Ordinal);
            Assert.False(started.IsCompleted);
            await first.TerminateAsync();
            await started;
            Assert.Equal("k0\nv\n", second.Ctl(RealEtcd.V35, "get", "k0").StdoutText);
        }
    }

    private static async Task CheckAsync(string directory, bool forceNewCluster, string loss)
    {
        string[] before = DirectoryDigest.Of(directory);
        bool isOk = OwnCheck.Run(directory, $"--force-new-cluster={forceNewCluster}").GetProperty("ok").GetBoolean();
        EtcdProcess server;
        try
        {
            server = await EtcdProcess.StartAsync(NetcdServer.Path, new EtcdOptions { DataDirectory = directory, Arguments = forceNewCluster ? ["--force-new-cluster"] : [] });
        }
        catch (IOException refused)
        {
            Assert.True(refused.Message.Contains("etcdutl snapshot restore", StringComparison.Ordinal), $"{loss}: {refused.Message}");
            Assert.False(isOk, loss);
            Assert.Equal(before, DirectoryDigest.Of(directory));
            return;
        }

        await using (server)
        {
            Assert.True(isOk, loss);
            string keys = server.Ctl(RealEtcd.V35, "get", "k", "--prefix", "--count-only", "-w", "fields").StdoutText;
            Assert.True(keys.Contains($"\"Count\" : {Late}", StringComparison.Ordinal), $"{loss}: {keys}");
            Assert.Equal(0, server.Ctl(RealEtcd.V35, "put", "new", "value").ExitCode);
            Assert.Equal("new\nvalue\n", server.Ctl(RealEtcd.V35, "get", "new").StdoutText);
        }
    }

    private static void Damage(string directory, string older, string part, string fate)
    {
        string parent = Path.GetDirectoryName(part)!;
        string pattern = Path.GetFileName(part);
        foreach (string path in Directory.GetFileSystemEntries(Path.Combine(directory, parent), pattern))
        {
            if (fate == "emptied" && File.Exists(path))
            {
                File.WriteAllBytes(path, []);
            }
            else if (File.Exists(path))
            {
                File.Delete(path);
            }
            else
            {
                Directory.Delete(path, recursive: true);
                if (fate == "emptied")
                {
                    Directory.CreateDirectory(path);
                }
            }
        }

        foreach (string path in fate == "older" ? Directory.GetFileSystemEntries(Path.Combine(older, parent), pattern) : [])
        {
            Copy(path, Path.Combine(directory, parent, Path.GetFileName(path)));
        }
    }

    private static void Copy(string from, string to) =>
        Assert.Equal(0, ProcessRunner.Run("cp", ["-a", "--sparse=always", from, to], TimeSpan.FromMinutes(1)).ExitCode);

    private static void Put(EtcdProcess server, int from, int to)
    {
        for (int i = from; i < to; i++)
        {
            Assert.Equal(0, server.Ctl(RealEtcd.V35, "put", $"k{i}", "v").ExitCode);
        }
    }
}
