using System.Globalization;
using Netcd.Primitives;

namespace Netcd.Backup.Stores;

/// <summary>
/// Picks the source of credentials, in the order of the AWS tools. This replaces the SDK's default chain, which ends at
/// the instance metadata service and moves on to the next source when one fails.
/// </summary>
internal sealed class CredentialSources(string location, AwsSettings settings, HttpClient http)
{
    private const string TokenFile = "AWS_WEB_IDENTITY_TOKEN_FILE";
    private const string InstanceRole = "NETCD_S3_INSTANCE_ROLE";

    private static readonly string[] InteractiveKeys = ["mfa_serial", "sso_session", "sso_start_url", "login_session"];

    /// <summary>Returns the source's name for the log, and a function that fetches credentials from it.</summary>
    /// <exception cref="IOException">No source is configured, or its settings are incomplete.</exception>
    public (string Name, Func<AwsCredentials> Fetch) Choose() =>
        Named("keys in the environment", FromEnvironment())
        ?? Named("web identity", FromWebIdentity())
        ?? Named($"profile {settings.ProfileName}", FromProfile(settings.ProfileName, settings.Profile, []))
        ?? Named("container role", FromContainer())
        ?? Named("instance role", settings.IsOn(InstanceRole, null) ? FromInstance() : null)
        ?? throw new IOException(
            $"{location} needs credentials: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, AWS_PROFILE, "
            + $"{TokenFile} and AWS_ROLE_ARN, or {ContainerCredentials.FullUri}. For the role of an EC2 instance, set "
            + $"{InstanceRole}=true");

    private static (string, Func<AwsCredentials>)? Named(string name, Func<AwsCredentials>? fetch) =>
        fetch is null ? null : (name, fetch);

    private static bool HasKeys(Dictionary<string, string> profile) =>
        profile.ContainsKey("aws_access_key_id") || profile.ContainsKey("aws_secret_access_key");

    private static bool HasSource(Dictionary<string, string> profile) =>
        profile.ContainsKey("source_profile") || profile.ContainsKey("credential_source");

    private Func<AwsCredentials>? FromEnvironment()
    {
        if ((settings.Variable("AWS_ACCESS_KEY_ID") ?? settings.Variable("AWS_SECRET_ACCESS_KEY")) is not null)
        {
            var keys = new AwsCredentials(
                Required("AWS_ACCESS_KEY_ID"), Required("AWS_SECRET_ACCESS_KEY"),
                settings.Variable("AWS_SESSION_TOKEN"), null);
            return () => keys;
        }

        return (settings.Variable("AWS_ACCESS_KEY") ?? settings.Variable("AWS_SECRET_KEY")) is null
            ? null
            : throw new IOException(
                "only some AWS tools read AWS_ACCESS_KEY and AWS_SECRET_KEY: rename them to AWS_ACCESS_KEY_ID and "
                + "AWS_SECRET_ACCESS_KEY, or unset them");
    }

    private Func<AwsCredentials>? FromWebIdentity()
    {
        if (HasSource(settings.Profile))
        {
            return null;
        }

        if (settings.Get(TokenFile, "web_identity_token_file") is { } file)
        {
            string role = settings.Get("AWS_ROLE_ARN", "role_arn") ?? Required("AWS_ROLE_ARN");
            return WebIdentity(role, settings.Get("AWS_ROLE_SESSION_NAME", "role_session_name"), file);
        }

        // Falling through to another source would sign with an identity that the operator did not choose.
        return settings.Variable("AWS_ROLE_ARN") is null
            ? null
            : throw new IOException($"AWS_ROLE_ARN needs a web identity: set {TokenFile}, or unset AWS_ROLE_ARN");
    }

    private Func<AwsCredentials> WebIdentity(string role, string? sessionName, string file)
    {
        var sts = new RoleCredentials(settings, http, role, sessionName);
        return () => sts.WithWebIdentity(settings.ReadFile(TokenFile, file).Trim());
    }

    private Func<AwsCredentials>? FromProfile(string name, Dictionary<string, string> profile, string[] visited)
    {
        // As in the AWS tools, the keys of a source profile come before its role, so a profile can be its own source.
        if (visited.Length > 0 && HasKeys(profile))
        {
            return () => ReadKeys(name);
        }

        if (visited.Contains(name))
        {
            throw Invalid(name, "is its own source_profile, directly or through others: give one of them keys");
        }

        if (InteractiveKeys.FirstOrDefault(key => profile.ContainsKey(key)
            && (key != "mfa_serial" || profile.ContainsKey("role_arn"))) is { } interactive)
        {
            throw Invalid(
                name,
                $"uses {interactive}, which needs a login: use another profile with "
                + $"credential_process = aws configure export-credentials --profile {ShellText.Quote(name)}");
        }

        if (profile.TryGetValue("role_arn", out string? role))
        {
            return FromRole(name, profile, role, visited);
        }

        return HasSource(profile) ? throw Invalid(name, "names a source of credentials: add the role_arn to assume")
            : HasKeys(profile) ? () => ReadKeys(name)
            : profile.TryGetValue("credential_process", out string? line) ? new ProcessCredentials(name, line).Fetch
            : null;
    }

    private Func<AwsCredentials> FromRole(
        string name, Dictionary<string, string> profile, string role, string[] visited)
    {
        string? sessionName = profile.GetValueOrDefault("role_session_name");
        if (!HasSource(profile) && profile.TryGetValue("web_identity_token_file", out string? file))
        {
            return WebIdentity(role, sessionName, file);
        }

        Func<AwsCredentials> source = (
            profile.GetValueOrDefault("source_profile"),
            profile.GetValueOrDefault("credential_source")?.ToLowerInvariant()) switch
        {
            ({ } other, null) => FromProfile(other, settings.ReadProfile(other), [.. visited, name]),
            (null, "environment") => FromEnvironment(),
            (null, "ecscontainer") => FromContainer(),
            (null, "ec2instancemetadata") => FromInstance(),
            _ => throw Invalid(
                name,
                "has a role_arn: add either a source_profile, a web_identity_token_file, or a credential_source of "
                + "EcsContainer or Ec2InstanceMetadata"),
        } ?? throw Invalid(name, "has a source_profile or credential_source that provides no credentials");
        int? seconds = !profile.TryGetValue("duration_seconds", out string? text) ? null
            : int.TryParse(text, CultureInfo.InvariantCulture, out int number) ? number
            : throw Invalid(name, $"has the duration_seconds \"{text}\": write a number");
        var sts = new RoleCredentials(settings, http, role, sessionName);
        return () => sts.WithKeys(source(), profile.GetValueOrDefault("external_id"), seconds);
    }

    private Func<AwsCredentials>? FromContainer() =>
        ContainerCredentials.UrlOf(settings) is { } url ? () => ContainerCredentials.Fetch(settings, http, url) : null;

    private Func<AwsCredentials> FromInstance() => settings.IsOn("AWS_EC2_METADATA_DISABLED", null)
        ? throw new IOException($"{location} is set to use the instance role: unset AWS_EC2_METADATA_DISABLED")
        : InstanceCredentials.Fetch;

    private AwsCredentials ReadKeys(string name)
    {
        Dictionary<string, string> profile = settings.ReadProfile(name);
        return new(
            Value("aws_access_key_id"), Value("aws_secret_access_key"),
            profile.GetValueOrDefault("aws_session_token"), null);

        string Value(string key) => profile.GetValueOrDefault(key) ?? throw Invalid(name, $"has no {key}");
    }

    private string Required(string name) =>
        settings.Variable(name) ?? throw new IOException($"{location} needs credentials: set {name}");

    private static IOException Invalid(string profileName, string problem) =>
        new($"the AWS profile {profileName} {problem}");
}
