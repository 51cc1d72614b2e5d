using Netcd.Diagnosis.Answers;

namespace Netcd.WebConsole.Http;

/// <summary>
/// Limits calls that scan many keys or revisions, so that they neither delay the server's other work nor fill its
/// memory. Computing and sending have separate limits, because a client can stall the sending. Thread-safe.
/// </summary>
/// <param name="clock">The clock for the send timeout.</param>
internal sealed class ExpensiveCalls(TimeProvider clock) : IDisposable
{
    private const int MaxRunning = 2;
    private const int MaxLargeResponses = 4;
    private const int LargeResponseBytes = 1 << 20;
    private static readonly TimeSpan SendTimeout = TimeSpan.FromMinutes(1);

    private readonly SemaphoreSlim _running = new(MaxRunning);
    private int _largeResponses;

    /// <summary>Runs a call when its turn comes, and sends its result.</summary>
    /// <exception cref="ConsoleException">Too many large responses are still being sent.</exception>
    public async ValueTask AnswerAsync(ConsoleExchange exchange, Func<Task<IAnswer>> call)
    {
        ReadOnlyMemory<byte> body = await RunAsync(call, exchange.Aborted);
        int weight = body.Length >= LargeResponseBytes ? 1 : 0;
        try
        {
            if (Interlocked.Add(ref _largeResponses, weight) > MaxLargeResponses && weight > 0)
            {
                throw new ConsoleException(
                    503, "unavailable", "The console is busy sending other large responses.", "Try again in a minute.");
            }

            await using ITimer timeout = clock.CreateTimer(
                static stalled => ((ConsoleExchange)stalled!).Abort(), exchange, SendTimeout, Timeout.InfiniteTimeSpan);
            await exchange.WriteAsync(200, JsonReply.Type, body);
        }
        finally
        {
            Interlocked.Add(ref _largeResponses, -weight);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _running.Dispose();

    private async Task<ReadOnlyMemory<byte>> RunAsync(Func<Task<IAnswer>> call, CancellationToken cancellation)
    {
        await _running.WaitAsync(cancellation);
        try
        {
            return JsonProperties.BytesOf(await call());
        }
        finally
        {
            _running.Release();
        }
    }
}
