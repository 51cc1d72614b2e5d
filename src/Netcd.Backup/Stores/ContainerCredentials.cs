using System.Globalization;
using System.Text.Json;

namespace Netcd.Backup.Stores;

/// <summary>
/// Gets credentials from the agent of ECS or of EKS Pod Identity. The SDK's class for this cannot be given an HTTP
/// client, so it would send the token to <c>HTTP_PROXY</c>. It also keeps the line break at the end of a token file.
/// </summary>
internal static class ContainerCredentials
{
    /// <summary>The variable with the whole URL.</summary>
    public const string FullUri = "AWS_CONTAINER_CREDENTIALS_FULL_URI";

    private const string RelativeUri = "AWS_CONTAINER_CREDENTIALS_RELATIVE_URI";
    private const string TokenFile = "AWS_CONTAINER_AUTHORIZATION_TOKEN_FILE";
    private const string EcsAgent = "169.254.170.2";

    // Besides loopback, the AWS SDKs send a token without TLS only to these agents.
    private static readonly string[] AgentHosts = [EcsAgent, "169.254.170.23", "[fd00:ec2::23]"];

    /// <summary>Returns the URL that the settings name, or null.</summary>
    /// <exception cref="IOException">It is invalid, or the token could be intercepted on the way there.</exception>
    public static Uri? UrlOf(AwsSettings settings)
    {
        // The AWS tools prefer the relative URI. A full URI that ends in it names the same credentials.
        string? address = settings.Variable(FullUri);
        if (settings.Variable(RelativeUri) is { } path && address?.EndsWith(path, StringComparison.Ordinal) != true)
        {
            address = $"http://{EcsAgent}/{path.TrimStart('/')}";
        }

        Uri? url = address is null ? null : AwsHttp.Url(address, FullUri);
        return url is null || url.Scheme == "https" || url.IsLoopback || AgentHosts.Contains(url.Host)
            ? url
            : throw new IOException(
                $"{FullUri} must use https, a loopback address or the address of the ECS or EKS agent");
    }

    /// <summary>Asks the agent once.</summary>
    /// <exception cref="IOException">It did not return credentials.</exception>
    public static AwsCredentials Fetch(AwsSettings settings, HttpClient http, Uri url)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, url);
        string what = $"cannot get credentials from the container endpoint {url.Authority}";
        string? token = settings.Variable(TokenFile) is { } file
            ? settings.ReadFile(TokenFile, file).Trim()
            : settings.Variable("AWS_CONTAINER_AUTHORIZATION_TOKEN");
        if (token is not null)
        {
            request.Headers.TryAddWithoutValidation(
                "Authorization",
                token.Any(char.IsControl) ? throw new IOException($"{what}: the token has several lines") : token);
        }

        try
        {
            return Parse(Send(url.Scheme == "https" ? http : AwsHttp.Direct, request));
        }
        catch (Exception e) when (e is IOException or JsonException or InvalidOperationException)
        {
            string reason = e is IOException ? e.Message : "the response is not a JSON object of strings";
            throw AwsHttp.Reword(e, $"{what}: {reason}");
        }
    }

    private static string Send(HttpClient http, HttpRequestMessage request)
    {
        using HttpResponseMessage response = http.SendAsync(request).GetAwaiter().GetResult();
        using var body = new StreamReader(response.Content.ReadAsStream());
        string text = body.ReadToEnd();
        string Failure() => $"HTTP {(int)response.StatusCode}: {text[..Math.Min(text.Length, 200)]}";
        return (int)response.StatusCode switch
        {
            200 => text,
            408 or 429 or >= 500 => throw new TransientRequestException(Failure()),
            _ => throw new IOException(Failure()),
        };
    }

    private static AwsCredentials Parse(string text)
    {
        JsonElement json = JsonElement.Parse(text);
        DateTimeOffset? expiration = DateTimeOffset.TryParse(
            Field("Expiration"), CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out DateTimeOffset time)
            ? time
            : null;
        return new(Required("AccessKeyId"), Required("SecretAccessKey"), Field("Token"), expiration);

        string? Field(string name) => json.TryGetProperty(name, out JsonElement value) ? value.GetString() : null;

        string Required(string name) =>
            Field(name) is { Length: > 0 } value ? value : throw new IOException($"the response has no {name}");
    }
}
