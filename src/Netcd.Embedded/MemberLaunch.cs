namespace Netcd.Embedded;

/// <summary>One run of a host's member, which begins when this object is created. Thread-safe.</summary>
internal sealed class MemberLaunch
{
    private readonly CancellationTokenSource _cancel = new();

    public MemberLaunch(EmbeddedEtcdOptions options) => Started = Task.Run(
        () => EmbeddedEtcd.StartAsync(options, options.Log is null ? Log : TextLog.Of(options.Log), _cancel.Token));

    /// <summary>The member's log, unless its options name another.</summary>
    public HostLog Log { get; } = new();

    /// <summary>Completes when the member serves clients.</summary>
    public Task<EmbeddedEtcd> Started { get; }

    /// <summary>Stops the member, also if it is still starting.</summary>
    public async Task StopAsync()
    {
        await _cancel.CancelAsync();
        await ((Task)Started).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (Started.IsCompletedSuccessfully)
        {
            await (await Started).DisposeAsync();
        }
    }
}
