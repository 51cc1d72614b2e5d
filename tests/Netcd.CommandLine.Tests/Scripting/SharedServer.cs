using Netcd.Processes;

namespace Netcd.CommandLine.Tests.Scripting;

/// <summary>One server for all tests of the collection.</summary>
[CollectionDefinition(nameof(SharedServer))]
public sealed class SharedServer : IAsyncLifetime, ICollectionFixture<SharedServer>
{
    /// <summary>The server, which also has the v2 API.</summary>
    public EtcdProcess Process { get; private set; } = null!;

    /// <summary>The flag that selects the server, with a timeout for a busy machine.</summary>
    public string[] Flags => [$"--endpoints={Process.ClientUrl}", "--command-timeout=30s"];

    public async Task InitializeAsync()
    {
        // Other systems skip the tests that use the server, but still create this fixture.
        if (OperatingSystem.IsLinux())
        {
            Process = await EtcdProcess.StartAsync(
                NetcdServer.Path, new EtcdOptions { Arguments = ["--enable-v2", "--bcrypt-cost=4"] });
        }
    }

    public async Task DisposeAsync() => await (Process?.DisposeAsync() ?? default);
}
