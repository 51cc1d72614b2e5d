using System.Net.Http.Headers;
using Amazon.Runtime;
using Amazon.Runtime.Internal;

namespace Netcd.Backup.Stores;

/// <summary>
/// Extends the SDK's standard retries with longer pauses and with the transient errors of other servers. It must not
/// derive from the SDK's policy for S3, which looks up the region of a bucket with a client of its own. That client has
/// none of netcd's settings, so it could ask the instance metadata service.
/// </summary>
internal sealed class S3RetryPolicy(TimeProvider clock) : StandardRetryPolicy(Backoff.MaxAttempts - 1)
{
    /// <inheritdoc/>
    public override Task<bool> RetryForExceptionAsync(IExecutionContext executionContext, Exception exception)
    {
        // S3 may send the status 200 before it knows the outcome, and then report an error in the body.
        bool isTransient = RetryForException(executionContext, exception)
            || (exception is AmazonServiceException error
                && ((int)error.StatusCode is 200 or 408 or 499 or 509 or (>= 520 and <= 524)
                    || error.ErrorCode is "InternalError" or "ServiceUnavailable" or "TooManyRequests"
                        or "OperationAborted" or "BadDigest" or "IncompleteBody" or "XAmzContentSHA256Mismatch"));
        return Task.FromResult(isTransient && BackoffOf(executionContext).TrySchedule(RetryAfter(exception)));
    }

    /// <inheritdoc/>
    public override Task WaitBeforeRetryAsync(IExecutionContext executionContext) =>
        BackoffOf(executionContext).WaitAsync();

    private Backoff BackoffOf(IExecutionContext context)
    {
        IDictionary<string, object> attributes = context.RequestContext.ContextAttributes;
        attributes.TryAdd(nameof(Backoff), new Backoff(clock));
        return (Backoff)attributes[nameof(Backoff)];
    }

    private TimeSpan? RetryAfter(Exception exception) =>
        exception.InnerException is HttpErrorResponseException { Response: var response }
        && RetryConditionHeaderValue.TryParse(response.GetHeaderValue("Retry-After"), out var after)
            ? after.Delta ?? after.Date - clock.GetUtcNow()
            : null;
}
