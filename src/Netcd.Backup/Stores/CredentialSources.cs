using System.Globalization;
using System.Net;
using System.Text.Json;

namespace Netcd.Backup.Stores;

/// <summary>
/// Picks the source of credentials, in the order of the AWS SDKs. Only a source that the settings name is used: there
/// is no fallback to the instance metadata service.
/// </summary>
internal static class CredentialSources
{
    private const string TokenFile = "AWS_WEB_IDENTITY_TOKEN_FILE";
    private const string ContainerUrl = "AWS_CONTAINER_CREDENTIALS_FULL_URI";
    private const string RelativeUrl = "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI";
    private const string ContainerTokenFile = "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE";

    // Besides loopback, the AWS SDKs send a token without TLS only to the agents of ECS and of EKS Pod Identity.
    private static readonly string[] AgentHosts = ["169.254.170.2", "169.254.170.23", "[fd00:ec2::23]"];

    private static readonly string[] ChainKeys = ["source_profile", "credential_source"];

    private static readonly string[] UnsupportedKeys =
        [.. ChainKeys, "role_arn", "credential_process", "sso_session", "sso_start_url", "login_session"];

    /// <summary>Returns the function that fetches credentials. Nothing is requested yet.</summary>
    /// <exception cref="IOException">No source is configured, or its settings are incomplete.</exception>
    public static Func<AwsCredentials> Choose(string location, AwsSettings settings, HttpClient http)
    {
        if ((settings.Variable("AWS_ACCESS_KEY_ID") ?? settings.Variable("AWS_SECRET_ACCESS_KEY")) is not null)
        {
            var keys = new AwsCredentials(
                Required("AWS_ACCESS_KEY_ID"), Required("AWS_SECRET_ACCESS_KEY"),
                settings.Variable("AWS_SESSION_TOKEN"), null);
            return () => keys;
        }

        if ((settings.Variable("AWS_ACCESS_KEY") ?? settings.Variable("AWS_SECRET_KEY")) is not null)
        {
            throw new IOException(
                "only some AWS tools read AWS_ACCESS_KEY and AWS_SECRET_KEY: rename them to AWS_ACCESS_KEY_ID and "
                + "AWS_SECRET_ACCESS_KEY, or unset them");
        }

        bool chainsRoles = ChainKeys.Any(settings.Profile.ContainsKey);
        if (!chainsRoles && settings.Get(TokenFile, "web_identity_token_file") is { } tokenFile)
        {
            string role = settings.Get("AWS_ROLE_ARN", "role_arn") ?? Required("AWS_ROLE_ARN");
            var endpoints = new AwsEndpoints(settings);
            Uri sts = AwsHttp.Url(endpoints.Custom("STS") ?? endpoints.AmazonSts(), "AWS_ENDPOINT_URL_STS");
            return () => AssumeRole(settings, http, sts, role, tokenFile);
        }

        // Falling through to another source would sign with an identity that the operator did not choose.
        if (UnsupportedKeys.FirstOrDefault(settings.Profile.ContainsKey) is { } key)
        {
            throw new IOException(
                $"the AWS profile {settings.ProfileName} uses {key}, which netcd does not support: use a web identity, "
                + "or export keys with `aws configure export-credentials --format env`");
        }

        if (settings.Variable("AWS_ROLE_ARN") is not null)
        {
            throw new IOException($"AWS_ROLE_ARN needs a web identity: set {TokenFile}, or unset AWS_ROLE_ARN");
        }

        if (settings.Profile.ContainsKey("aws_access_key_id") || settings.Profile.ContainsKey("aws_secret_access_key"))
        {
            return () => ReadProfile(settings);
        }

        if (settings.Variable(ContainerUrl) is { } address)
        {
            // The AWS tools prefer the relative URI, so both must name the same credentials.
            if (settings.Variable(RelativeUrl) is { } relative && !address.EndsWith(relative, StringComparison.Ordinal))
            {
                throw new IOException($"netcd does not support {RelativeUrl}: unset it to use {ContainerUrl}");
            }

            Uri url = AwsHttp.Url(address, ContainerUrl);
            return url.Scheme == "https" || url.IsLoopback || AgentHosts.Contains(url.Host)
                ? () => AskAgent(settings, url.Scheme == "https" ? http : AwsHttp.Direct, url)
                : throw new IOException(
                    $"{ContainerUrl} must use https, a loopback address or the address of the ECS or EKS agent");
        }

        throw new IOException(
            $"{location} needs credentials: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, AWS_PROFILE, "
            + $"{TokenFile} and AWS_ROLE_ARN, or {ContainerUrl}. Instance roles are not used");

        string Required(string name) =>
            settings.Variable(name) ?? throw new IOException($"{location} needs credentials: set {name}");
    }

    private static AwsCredentials ReadProfile(AwsSettings settings)
    {
        Dictionary<string, string> profile = settings.ReadProfile();
        return new(
            Value("aws_access_key_id"), Value("aws_secret_access_key"),
            profile.GetValueOrDefault("aws_session_token"), null);

        string Value(string key) => profile.GetValueOrDefault(key)
            ?? throw new IOException($"the AWS profile {settings.ProfileName} has no {key}");
    }

    private static AwsCredentials AssumeRole(AwsSettings settings, HttpClient http, Uri sts, string role, string file)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, sts);
        request.Content = new FormUrlEncodedContent(new Dictionary<string, string>
        {
            ["Action"] = "AssumeRoleWithWebIdentity",
            ["Version"] = "2011-06-15",
            ["RoleArn"] = role,
            ["RoleSessionName"] = settings.Get("AWS_ROLE_SESSION_NAME", "role_session_name") ?? "netcd",
            ["WebIdentityToken"] = settings.ReadFile(TokenFile, file).Trim(),
        });
        string what = $"cannot assume the role {role} at {sts.Authority}";
        string xml = Send(http, request, what);
        return Temporary(what, "SessionToken", name => AwsHttp.Elements(xml, name).FirstOrDefault()?.Trim());
    }

    private static AwsCredentials AskAgent(AwsSettings settings, HttpClient http, Uri url)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, url);
        string what = $"cannot get credentials from {url.Authority} ({ContainerUrl})";
        string? token = settings.Variable(ContainerTokenFile) is { } file
            ? settings.ReadFile(ContainerTokenFile, file).Trim()
            : settings.Variable("AWS_CONTAINER_AUTHORIZATION_TOKEN");
        if (token is not null)
        {
            request.Headers.TryAddWithoutValidation(
                "Authorization",
                token.Any(char.IsControl) ? throw new IOException($"{what}: the token has several lines") : token);
        }

        try
        {
            JsonElement json = JsonElement.Parse(Send(http, request, what));
            return Temporary(what, "Token", name => json.TryGetProperty(name, out var text) ? text.GetString() : null);
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            throw new IOException($"{what}: the response is not a JSON object of strings", e);
        }
    }

    private static AwsCredentials Temporary(string what, string tokenField, Func<string, string?> field)
    {
        DateTimeOffset? expiration = DateTimeOffset.TryParse(
            field("Expiration"), CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out DateTimeOffset time)
            ? time
            : null;
        return new(Required("AccessKeyId"), Required("SecretAccessKey"), field(tokenField), expiration);

        string Required(string name) =>
            field(name) is { Length: > 0 } value ? value : throw new IOException($"{what}: the response has no {name}");
    }

    private static string Send(HttpClient http, HttpRequestMessage request, string what)
    {
        using HttpResponseMessage response = AwsHttp.Send(http, request, what);
        string text = AwsHttp.TextOf(response);
        if (response.StatusCode == HttpStatusCode.OK)
        {
            return text;
        }

        string code = AwsHttp.Elements(text, "Code").FirstOrDefault("");
        string reason = AwsHttp.Elements(text, "Message").FirstOrDefault(text[..Math.Min(text.Length, 200)]);
        string message = AwsHttp.OneLine($"{what}: {$"{code} (HTTP {(int)response.StatusCode})".Trim()}: {reason}");
        throw S3Retry.IsTransient(response.StatusCode, code) || code == "IDPCommunicationError"
            ? new TransientRequestException(message)
            : new IOException(message);
    }
}
