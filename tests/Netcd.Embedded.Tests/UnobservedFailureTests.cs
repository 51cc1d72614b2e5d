using System.Collections.Concurrent;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Netcd.Processes;
using Netcd.Server.Hosting;
using Netcd.TestSupport;

namespace Netcd.Embedded.Tests;

/// <summary>A failure of an embedded member does not come back as an unobserved task exception.</summary>
public sealed class UnobservedFailureTests : IDisposable
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);
    private readonly TempFolder _folder = new();
    private readonly TaskCompletionSource _logged = new(TaskCreationOptions.RunContinuationsAsynchronously);

    private EmbeddedEtcdOptions Member => new() { DataDirectory = _folder["data"] };

    public void Dispose() => _folder.Dispose();

    [Fact]
    public Task A_refused_takeover_is_only_logged() => AssertObservedAsync("take over", async () =>
    {
        await (await EmbeddedEtcd.StartAsync(Member)).DisposeAsync();
        await using EmbeddedEtcd etcd = await EmbeddedEtcd.StartAsync(Member with
        {
            Log = LookFor("cannot take over"),
            Configure = o => o with { Member = o.Member with { TakeOverFrom = "8e9e05c52164694d" } },
        });

        await _logged.Task;
        Assert.False(etcd.Stopped.IsCompleted);
    });

    [LinuxFact]
    public Task A_fault_before_the_first_quorum_only_fails_the_start() => AssertObservedAsync(_folder.Path, async () =>
    {
        string[] urls = [.. FreePorts.Take(2).Select(static port => $"http://127.0.0.1:{port}")];
        Task start = EmbeddedEtcd.StartAsync(Member with
        {
            PeerUrl = urls[0],
            InitialCluster = $"default={urls[0]},absent={urls[1]}",
            Log = LookFor("added member"),
        });
        await _logged.Task;

        Directory.Move(_folder["data"], _folder["moved"]);

        Assert.Contains(_folder.Path, (await Assert.ThrowsAnyAsync<Exception>(() => start)).ToString());
    });

    [Fact]
    public Task An_invalid_setting_only_fails_the_start_of_the_host() => AssertObservedAsync("no-url", async () =>
    {
        HostApplicationBuilder builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddEmbeddedEtcd(Member with { ClientUrl = "no-url" });
        using IHost host = builder.Build();

        Assert.Contains("no-url", (await Assert.ThrowsAsync<MemberStartException>(() => host.StartAsync())).Message);
    });

    /// <summary>The event is global, so only exceptions that contain the text count.</summary>
    private static async Task AssertObservedAsync(string text, Func<Task> scenario)
    {
        var unobserved = new ConcurrentQueue<string>();
        void Record(object? sender, UnobservedTaskExceptionEventArgs e) => unobserved.Enqueue(e.Exception.ToString());

        TaskScheduler.UnobservedTaskException += Record;
        try
        {
            await Task.Run(scenario).WaitAsync(Timeout);
            for (int i = 0; i < 3; i++)
            {
                // The stack that completed the scenario can still refer to its tasks.
                await Task.Yield();
                GC.Collect();
                GC.WaitForPendingFinalizers();
            }
        }
        finally
        {
            TaskScheduler.UnobservedTaskException -= Record;
        }

        Assert.DoesNotContain(unobserved, error => error.Contains(text, StringComparison.Ordinal));
    }

    private Action<string> LookFor(string text) =>
        line => _ = line.Contains(text, StringComparison.Ordinal) && _logged.TrySetResult();
}
