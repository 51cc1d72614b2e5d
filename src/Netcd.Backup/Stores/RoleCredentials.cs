using Amazon.Runtime;
using Amazon.Runtime.Internal;
using Amazon.SecurityToken;
using Amazon.SecurityToken.Model;

namespace Netcd.Backup.Stores;

/// <summary>Gets the temporary credentials of a role from STS. Every failure is an <see cref="IOException"/>.</summary>
/// <param name="settings">Selects the endpoint.</param>
/// <param name="http">Sends the requests.</param>
/// <param name="role">The ARN of the role.</param>
/// <param name="sessionName">The name that appears in the audit trail, or null.</param>
internal sealed class RoleCredentials(AwsSettings settings, HttpClient http, string role, string? sessionName)
{
    private readonly AwsEndpoint _endpoint = AwsEndpoint.Of("STS", settings);
    private readonly string _sessionName = sessionName ?? "netcd";

    /// <summary>Assumes the role with the token of a web identity.</summary>
    public AwsCredentials WithWebIdentity(string token) => Call(
        null,
        sts => sts.AssumeRoleWithWebIdentityAsync(
                new() { RoleArn = role, RoleSessionName = _sessionName, WebIdentityToken = token })
            .GetAwaiter().GetResult().Credentials);

    /// <summary>Assumes the role with other credentials.</summary>
    public AwsCredentials WithKeys(AwsCredentials source, string? externalId, int? seconds) => Call(
        source,
        sts => sts.AssumeRoleAsync(
                new()
                {
                    RoleArn = role,
                    RoleSessionName = _sessionName,
                    ExternalId = externalId,
                    DurationSeconds = seconds,
                })
            .GetAwaiter().GetResult().Credentials);

    private AwsCredentials Call(AwsCredentials? source, Func<AmazonSecurityTokenServiceClient, Credentials?> request)
    {
        string what = $"cannot assume the role {role} at {_endpoint.Url ?? "STS in " + _endpoint.Region}";
        try
        {
            using var sts = new AmazonSecurityTokenServiceClient(
                source?.ForSdk() ?? new AnonymousAWSCredentials(), SdkConfig.ForSts(settings, _endpoint, http));
            return request(sts) is { AccessKeyId.Length: > 0, SecretAccessKey.Length: > 0 } keys
                ? new(
                    keys.AccessKeyId.Trim(), keys.SecretAccessKey.Trim(), keys.SessionToken?.Trim(),
                    keys.Expiration?.ToUniversalTime())
                : throw new IOException("the response has no keys");
        }
        catch (AmazonServiceException e)
        {
            // STS reports InvalidIdentityToken also when it could not fetch the keys of the token's issuer in time.
            bool isTransient = (int)e.StatusCode is 408 or 429 or >= 500
                || e.ErrorCode is "IDPCommunicationError" or "InvalidIdentityToken"
                || new StandardRetryPolicy(0).IsThrottlingError(e);
            string message = AwsHttp.OneLine($"{what}: {e.ErrorCode} (HTTP {(int)e.StatusCode}): {e.Message}");
            throw isTransient ? new TransientRequestException(message, e) : new IOException(message, e);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            throw AwsHttp.Reword(e, $"{what}: {e.Message}");
        }
    }
}
