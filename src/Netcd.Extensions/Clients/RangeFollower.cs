using System.Runtime.ExceptionServices;
using Netcd.Client;
using Netcd.Client.Kv;

namespace Netcd.Extensions.Clients;

/// <summary>Mirrors a range until it is stopped, and starts again after every failure.</summary>
internal static class RangeFollower
{
    private static readonly TimeSpan PauseAfterFailure = TimeSpan.FromSeconds(1);

    /// <summary>Runs until it is stopped.</summary>
    /// <param name="etcd">The client.</param>
    /// <param name="range">The keys.</param>
    /// <param name="read">Makes of an entry what is kept of it.</param>
    /// <param name="apply">Takes over what is there now and after each change. What it throws goes to <paramref name="failed"/>.</param>
    /// <param name="failed">Hears why there is nothing new for the moment; the same reason once.</param>
    /// <param name="stop">Ends it.</param>
    public static async Task FollowAsync<T>(
        IEtcdClient etcd, KeyRange range, Func<EtcdEntry, T> read, Action<EtcdMirror<T>> apply, Action<Exception> failed, CancellationToken stop)
    {
        string? told = null;
        while (!stop.IsCancellationRequested)
        {
            try
            {
                EtcdMirror<T> mirror = await etcd.MirrorAsync(range, read, stop).ConfigureAwait(false);
                await using (mirror.ConfigureAwait(false))
                {
                    // This loop reports the denial, and starts a new mirror that shows when access has returned.
                    mirror.Denied += ExceptionDispatchInfo.Throw;

                    // The first call may overlap with one for a change, and must not overwrite it with older data.
                    var gate = new Lock();
                    mirror.Changed += ApplyInTurn;
                    ApplyInTurn(mirror);
                    told = null;
                    await mirror.Completion.WaitAsync(stop).ConfigureAwait(false);

                    void ApplyInTurn(EtcdMirror<T> changed)
                    {
                        lock (gate)
                        {
                            apply(changed);
                        }
                    }
                }
            }
            catch (OperationCanceledException) when (stop.IsCancellationRequested)
            {
                return;
            }
            catch (Exception e)
            {
                if (e.Message != told)
                {
                    failed(e);
                    told = e.Message;
                }
            }

            await Task.Delay(PauseAfterFailure, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
