using Amazon.Runtime;

namespace Netcd.Backup.Stores;

/// <summary>The keys that sign a request. This is not a record, so that no log line can print the secret.</summary>
internal sealed class AwsCredentials(string keyId, string secret, string? sessionToken, DateTimeOffset? expiration)
{
    /// <summary>The access key ID.</summary>
    public string KeyId => keyId;

    /// <summary>The secret access key.</summary>
    public string Secret => secret;

    /// <summary>The token of temporary credentials, or null.</summary>
    public string? SessionToken => sessionToken;

    /// <summary>When the credentials expire, or null if that is unknown.</summary>
    public DateTimeOffset? Expiration => expiration;

    /// <summary>Converts credentials of the SDK, whose expiration is in UTC.</summary>
    public static AwsCredentials Of(ImmutableCredentials keys, DateTime? expiration) =>
        new(keys.AccessKey, keys.SecretKey, keys.Token, expiration?.ToUniversalTime());

    /// <summary>Returns these keys in the form that the SDK's clients take.</summary>
    public AWSCredentials ForSdk() => string.IsNullOrEmpty(sessionToken)
        ? new BasicAWSCredentials(keyId, secret)
        : new SessionAWSCredentials(keyId, secret, sessionToken);
}
