using Amazon;
using Amazon.Runtime;
using Amazon.Runtime.Endpoints;
using Amazon.S3;
using Amazon.SecurityToken;

namespace Netcd.Backup.Stores;

/// <summary>
/// Configures the clients of the AWS SDK. Every property that has a fallback is set here. For an unset region or
/// defaults mode, the SDK would ask the instance metadata service. For the others, it would read the environment and
/// the profile files a second time, with a parser that rejects files which the AWS CLI accepts.
/// </summary>
internal static class SdkConfig
{
    /// <summary>Returns the configuration for a bucket.</summary>
    public static AmazonS3Config ForS3(S3Bucket bucket, HttpClient http) => Complete(
        new AmazonS3Config
        {
            ForcePathStyle = bucket.UsesPathStyle,
            UseAccelerateEndpoint = bucket.IsAccelerated,
            UseArnRegion = false,
            DisableS3ExpressSessionAuth = true,
            DisableMultiregionAccessPoints = true,
            USEast1RegionalEndpointValue = S3UsEast1RegionalEndpointValue.Regional,
        },
        bucket.Endpoint,
        http);

    /// <summary>Returns the configuration for STS.</summary>
    public static AmazonSecurityTokenServiceConfig ForSts(AwsSettings settings, AwsEndpoint endpoint, HttpClient http)
    {
        AmazonSecurityTokenServiceConfig config = Complete(new AmazonSecurityTokenServiceConfig(), endpoint, http);

        // CredentialCache retries instead, because it must not wait while it still has valid credentials.
        config.MaxErrorRetry = 0;
        if (settings.Get("AWS_STS_REGIONAL_ENDPOINTS", "sts_regional_endpoints")?.ToLowerInvariant() == "legacy")
        {
            config.EndpointProvider = new GlobalEndpoint(config.EndpointProvider);
        }

        return config;
    }

    private static T Complete<T>(T config, AwsEndpoint endpoint, HttpClient http)
        where T : ClientConfig
    {
        config.DefaultConfigurationMode = DefaultConfigurationMode.Standard;
        config.IgnoreConfiguredEndpointUrls = true;
        config.UseFIPSEndpoint = endpoint.UsesFips;
        config.UseDualstackEndpoint = endpoint.UsesDualStack;
        if (endpoint.Url is null)
        {
            config.RegionEndpoint = RegionEndpoint.GetBySystemName(endpoint.Region);
        }
        else
        {
            config.ServiceURL = endpoint.Url;
            config.AuthenticationRegion = endpoint.HasValidRegion ? endpoint.Region : "us-east-1";
        }

        // With this, the SDK leaves redirects to the HTTP client, which does not follow them.
        config.AllowAutoRedirect = true;
        config.HttpClientFactory = new SharedHttpClient(http);

        config.RetryMode = RequestRetryMode.Standard;
        config.MaxErrorRetry = Backoff.MaxAttempts - 1;
        config.MaxStaleConnectionRetries = 0;
        config.ThrottleRetries = false;
        config.ResignRetries = true;

        // Many S3-compatible servers do not know the checksums that the SDK would otherwise send in a trailer.
        config.RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED;
        config.ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED;

        config.AccountIdEndpointMode = AccountIdEndpointMode.DISABLED;
        config.AuthSchemePreference = [];
        config.SigV4aSigningRegionSet = [];
        config.ClientAppId = "netcd";
        config.DisableClockSkewCorrection = false;
        config.DisableLogging = true;
        config.DisableRequestCompression = true;
        config.RequestMinCompressionSizeBytes = 0;
        config.EndpointDiscoveryEnabled = false;
        return config;
    }

    private sealed class SharedHttpClient(HttpClient http) : HttpClientFactory
    {
        public override HttpClient CreateHttpClient(IClientConfig clientConfig) => http;

        public override bool UseSDKHttpClientCaching(IClientConfig clientConfig) => false;

        public override bool DisposeHttpClientsAfterUse(IClientConfig clientConfig) => false;
    }

    /// <summary>The SDK has no setting for this, but its endpoint rules still have the parameter.</summary>
    private sealed class GlobalEndpoint(IEndpointProvider rules) : IEndpointProvider
    {
        public Endpoint ResolveEndpoint(EndpointParameters parameters)
        {
            parameters["UseGlobalEndpoint"] = true;
            return rules.ResolveEndpoint(parameters);
        }
    }
}
