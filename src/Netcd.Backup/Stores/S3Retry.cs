using System.Net;

namespace Netcd.Backup.Stores;

/// <summary>
/// Decides whether and when one S3 request is repeated. It follows the standard retry mode of the AWS SDKs, which is
/// exponential backoff with jitter, but makes more attempts because one failed request ends a whole restore.
/// </summary>
internal sealed class S3Retry(TimeProvider clock)
{
    private const int MaxAttempts = 7;

    private static readonly TimeSpan FirstPause = TimeSpan.FromMilliseconds(125);
    private static readonly TimeSpan MaxPause = TimeSpan.FromSeconds(20);

    // This ends a series of timeouts, each of which takes a minute, before all attempts are used. It counts from the
    // first failure, because a transfer over a slow link may have made progress for much longer.
    private static readonly TimeSpan MaxDuration = TimeSpan.FromSeconds(90);

    private long? _firstFailure;
    private int _attempts;

    /// <summary>Returns whether an error response can go away without any change to the request.</summary>
    public static bool IsTransient(HttpStatusCode status, string code) =>
        (int)status is 408 or 429 or 500 or 502 or 503 or 504 or 509
        || code is "RequestTimeout" or "RequestTimeoutException" or "PriorRequestNotComplete" or "InternalError"
            or "ServiceUnavailable" or "SlowDown" or "Throttling" or "ThrottlingException" or "RequestThrottled"
            or "RequestLimitExceeded" or "BandwidthLimitExceeded" or "TooManyRequests" or "OperationAborted"
            or "BadDigest" or "IncompleteBody";

    /// <summary>Blocks until the next attempt is due.</summary>
    /// <param name="retryAfter">The pause that the server asked for, or null.</param>
    /// <returns>False, without waiting, if no attempt is left.</returns>
    public bool TryWait(TimeSpan? retryAfter = null)
    {
        _firstFailure ??= clock.GetTimestamp();
        if (++_attempts == MaxAttempts || clock.GetElapsedTime(_firstFailure.Value) > MaxDuration)
        {
            return false;
        }

        // The low digits of the timestamp are random enough to keep members from retrying in step.
        double jitter = 0.5 + ((ulong)clock.GetTimestamp() % 997 / 1994.0);
        TimeSpan pause = FirstPause * (1 << (_attempts - 1)) * jitter;
        pause = retryAfter > pause ? retryAfter.Value : pause;
        Task.Delay(pause < MaxPause ? pause : MaxPause, clock).GetAwaiter().GetResult();
        return true;
    }
}
