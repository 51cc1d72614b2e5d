using System.Xml;
using Amazon.Runtime;
using Amazon.Runtime.Internal;
using Amazon.S3;
using Amazon.S3.Model;

namespace Netcd.Backup.Stores;

/// <summary>Calls the SDK with the current credentials, and turns its exceptions into ours. Thread-safe.</summary>
internal sealed class S3Client
{
    private readonly string _location;
    private readonly AwsEndpoint _endpoint;
    private readonly CredentialCache _credentials;
    private readonly TimeProvider _clock;
    private readonly AmazonS3Config _config;
    private SdkClient? _current;

    /// <summary>Checks the settings against the SDK's endpoint rules. Nothing is requested yet.</summary>
    /// <exception cref="IOException">There is no endpoint for these settings.</exception>
    public S3Client(string location, S3Bucket bucket, HttpClient http, CredentialCache credentials, TimeProvider clock)
    {
        (_location, _endpoint, _credentials, _clock) = (location, bucket.Endpoint, credentials, clock);
        try
        {
            _config = SdkConfig.ForS3(bucket, http);
            Url = _config.DetermineServiceOperationEndpoint(new(new ListObjectsV2Request { BucketName = bucket.Name }))
                .URL.TrimEnd('/');
        }
        catch (AmazonClientException e)
        {
            throw new IOException($"{location}: the AWS settings select no endpoint: {e.Message}", e);
        }
    }

    /// <summary>The URL of the bucket.</summary>
    public string Url { get; }

    /// <summary>Makes a request, which the SDK retries, and blocks until it has succeeded.</summary>
    /// <param name="request">Is called again if S3 rejects the credentials and there are newer ones.</param>
    /// <exception cref="IOException">It failed. An error response is the inner exception.</exception>
    public T Call<T>(Func<AmazonS3Client, Task<T>> request)
    {
        for (var backoff = new Backoff(_clock); ; backoff.WaitAsync().GetAwaiter().GetResult())
        {
            AwsCredentials keys = _credentials.Get();
            try
            {
                // The SDK reads the session token and the keys separately, so the keys of a client must never change.
                SdkClient client = _current is { } last && last.Keys == keys ? last : _current = new(this, keys);
                return request(client).GetAwaiter().GetResult();
            }
            catch (AmazonS3Exception e)
            {
                if (e.ErrorCode is not ("ExpiredToken" or "InvalidToken" or "TokenRefreshRequired"
                        or "InvalidAccessKeyId")
                    || !_credentials.TryReplace(keys)
                    || !backoff.TrySchedule())
                {
                    throw Explain(e);
                }
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                string reason = e is AmazonUnmarshallingException or XmlException
                    ? "not a response of S3: check AWS_ENDPOINT_URL"
                    : e.Message;
                throw AwsHttp.Reword(e, $"{_location}: {reason}");
            }
        }
    }

    private IOException Explain(AmazonS3Exception error)
    {
        // The SDK makes up this message if the response has none.
        string? reason = error.Message.StartsWith("Error making request", StringComparison.Ordinal)
            ? null
            : error.Message;
        string remedy = error.ErrorCode switch
        {
            "NoSuchBucket" => "create the bucket",
            "InvalidAccessKeyId" or "SignatureDoesNotMatch" =>
                "check AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or the keys in the profile",
            "ExpiredToken" => "renew the credentials; those in the environment need a restart, unlike a profile",
            "AccessDenied" => "the credentials must allow listing, reading, writing and deleting"
                + (reason is null ? "" : $" ({reason})"),
            "InvalidObjectState" => "the file is in an archive class such as Glacier; restore it in the bucket first",
            "PermanentRedirect" or "AuthorizationHeaderMalformed" => "set AWS_REGION to the region of the bucket",
            _ => reason ?? "check AWS_ENDPOINT_URL",
        };
        string message = AwsHttp.OneLine($"{_location}: {error.ErrorCode} (HTTP {(int)error.StatusCode}): {remedy}");
        return error.ErrorCode == "NoSuchKey"
            ? new FileNotFoundException(message, error)
            : new IOException(message, error).Because(CauseOf(error));
    }

    private static FailureCause CauseOf(AmazonS3Exception error) => (error.ErrorCode, (int)error.StatusCode) switch
    {
        ("InvalidObjectState", _) => FailureCause.Archived,
        (_, 507) => FailureCause.Space,
        ({ } code, _) when code.Contains("Quota", StringComparison.Ordinal) => FailureCause.Space,
        ("AccessDenied", _) => FailureCause.Denied,
        ("ExpiredToken" or "InvalidToken" or "TokenRefreshRequired", _) or (_, 401 or 403) => FailureCause.Credentials,
        _ => FailureCause.Unknown,
    };

    /// <summary>A client for one set of keys. It owns no connections, so it needs no disposal.</summary>
    private sealed class SdkClient : AmazonS3Client
    {
        public SdkClient(S3Client owner, AwsCredentials keys)
            : base(keys.ForSdk(), owner._config)
        {
            Keys = keys;
            RuntimePipeline.ReplaceHandler<RetryHandler>(new RetryHandler(new S3RetryPolicy(owner._clock)));
            RuntimePipeline.AddHandlerBefore<Signer>(new S3Compatibility(owner._endpoint));
        }

        public AwsCredentials Keys { get; }
    }
}
