using Netcd.Client;
using Netcd.TestSupport;

namespace Netcd.Embedded.Tests;

/// <summary>This runs alone, because the working directory belongs to the whole process.</summary>
[Collection(nameof(LeftoverTests))]
public sealed class WorkingDirectoryTests
{
    [Fact]
    public async Task A_relative_data_directory_survives_a_change_of_the_working_directory()
    {
        using var first = new TempFolder();
        using var second = new TempFolder();
        string original = Environment.CurrentDirectory;
        try
        {
            Environment.CurrentDirectory = first.Path;
            await using var etcd = await EmbeddedEtcd.StartAsync(new EmbeddedEtcdOptions { DataDirectory = "data" });
            await using EtcdClient client = etcd.CreateClient();
            Environment.CurrentDirectory = second.Path;

            await client.Maintenance.DefragmentAsync();
            await client.Kv.PutAsync("k", "v");
            Assert.Empty(Directory.GetFileSystemEntries(second.Path));
        }
        finally
        {
            Environment.CurrentDirectory = original;
        }
    }
}
