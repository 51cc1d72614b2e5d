using Netcd.Rpc.Http2;

namespace Netcd.Rpc.Calls;

/// <summary>Gives turns to the large responses of a burst that lack memory for a compressor. Thread-safe.</summary>
/// <remarks>
/// Sending them uncompressed can take far longer than waiting. A turn ends before its response is sent, so the wait
/// never depends on a client. The wait is limited because the data may not be compressible.
/// </remarks>
internal sealed class SpareCompressor
{
    /// <summary>The time after which a waiting response is sent uncompressed.</summary>
    public static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(2);

    private readonly SemaphoreSlim _turn = new(1, 1);

    /// <summary>Waits for the turn and charges the budget. After a success, call <see cref="Release"/>.</summary>
    /// <remarks>A call with a deadline passes its remaining time, and keeps half of that for sending.</remarks>
    public async ValueTask<bool> TryTakeAsync(
        OutputBudget budget, long bytes, TimeSpan? remaining, TimeProvider clock, CancellationToken cancellation)
    {
        if (bytes > budget.Spare)
        {
            return false;
        }

        try
        {
            TimeSpan wait = remaining < 2 * LongestWait ? remaining.Value / 2 : LongestWait;
            using var timeout = new CancellationTokenSource(wait, clock);
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellation);
            await _turn.WaitAsync(limit.Token);
        }
        catch (OperationCanceledException)
        {
            return false;
        }

        bool fits = budget.TryAdd(bytes, usesSpare: true);
        if (!fits)
        {
            Release();
        }

        return fits;
    }

    /// <summary>Ends the turn. The bytes stay charged.</summary>
    public void Release() => _turn.Release();
}
