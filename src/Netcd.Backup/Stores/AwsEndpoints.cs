namespace Netcd.Backup.Stores;

/// <summary>
/// Finds the URLs of S3 and STS. A setting that would lead the AWS tools to another server is either followed or
/// refused with an <see cref="IOException"/>.
/// </summary>
internal sealed class AwsEndpoints(AwsSettings settings)
{
    private const string Fips = "AWS_USE_FIPS_ENDPOINT";
    private const string DualStack = "AWS_USE_DUALSTACK_ENDPOINT";

    private static readonly (string RegionPrefix, string Domain, string? DualStackDomain)[] Partitions =
    [
        ("cn-", "amazonaws.com.cn", "api.amazonwebservices.com.cn"),
        ("eusc-", "amazonaws.eu", "api.amazonwebservices.eu"),
        ("us-iso-", "c2s.ic.gov", null),
        ("us-isob-", "sc2s.sgov.gov", null),
        ("eu-isoe-", "cloud.adc-e.uk", null),
        ("us-isof-", "csp.hci.ic.gov", null),
        ("", "amazonaws.com", "api.aws"),
    ];

    private static readonly string[] RegionsOfGlobalSts =
    [
        "ap-northeast-1", "ap-south-1", "ap-southeast-1", "ap-southeast-2", "ca-central-1", "eu-central-1",
        "eu-north-1", "eu-west-1", "eu-west-2", "eu-west-3", "sa-east-1", "us-east-1", "us-east-2", "us-west-1",
        "us-west-2",
    ];

    private static readonly string[] UnsupportedKeys = ["s3.use_accelerate_endpoint", "s3.endpoint_url"];

    private static readonly string[] S3Keys =
    [
        "endpoint_url", "services.s3.endpoint_url", "use_fips_endpoint", "use_dualstack_endpoint",
        "s3.use_dualstack_endpoint", .. UnsupportedKeys,
    ];

    private bool UsesFips => settings.IsOn(Fips, "use_fips_endpoint");

    private bool UsesDualStack => settings.IsOn(DualStack, "use_dualstack_endpoint");

    /// <summary>Returns the URL that replaces Amazon's for a service such as <c>S3</c>, or null.</summary>
    public string? Custom(string service)
    {
        if (settings.IsOn("AWS_IGNORE_CONFIGURED_ENDPOINT_URLS", "ignore_configured_endpoint_urls"))
        {
            return null;
        }

        string? url = settings.Variable("AWS_ENDPOINT_URL_" + service)
            ?? settings.Get("AWS_ENDPOINT_URL", $"services.{service.ToLowerInvariant()}.endpoint_url")
            ?? settings.Profile.GetValueOrDefault("endpoint_url");
        return url is not null && (UsesFips || UsesDualStack)
            ? throw new IOException(
                $"a FIPS or dual-stack endpoint cannot be combined with your own URL for {service}: remove the URL, "
                + $"or set {(UsesFips ? Fips : DualStack)}=false")
            : url;
    }

    /// <summary>Returns the URL of Amazon's S3.</summary>
    public string AmazonS3()
    {
        if (FirstSet(settings.Profile, UnsupportedKeys) is { } unsupported)
        {
            throw new IOException(
                $"the AWS profile {settings.ProfileName} uses {unsupported}, which netcd does not support: name the "
                + "server in AWS_ENDPOINT_URL_S3");
        }

        if (FirstSet(settings.ReadUnusedProfile(), S3Keys) is { } unused)
        {
            throw new IOException(
                $"the default AWS profile sets {unused}, but the keys come from the environment: set "
                + "AWS_PROFILE=default to follow the profile, or name the server in AWS_ENDPOINT_URL_S3");
        }

        bool isDualStack = UsesDualStack || settings.IsOn(DualStack, "s3.use_dualstack_endpoint");
        string service = (UsesFips ? "s3-fips" : "s3") + (isDualStack ? ".dualstack" : "");
        return $"https://{service}.{settings.Region}.{Domains(isDualStack).Plain}";
    }

    /// <summary>Returns the URL of Amazon's STS.</summary>
    public string AmazonSts()
    {
        string? style = settings.Get("AWS_STS_REGIONAL_ENDPOINTS", "sts_regional_endpoints")?.ToLowerInvariant();
        if (style == "legacy" && !UsesFips && !UsesDualStack && RegionsOfGlobalSts.Contains(settings.Region))
        {
            return "https://sts.amazonaws.com";
        }

        // In GovCloud, the ordinary endpoint is the FIPS endpoint.
        string service = UsesFips && (UsesDualStack || !IsIn("us-gov-")) ? "sts-fips" : "sts";
        (string plain, string? dualStack) = Domains(UsesDualStack);
        return $"https://{service}.{settings.Region}.{(UsesDualStack ? dualStack : plain)}";
    }

    private static string? FirstSet(Dictionary<string, string> profile, string[] keys) => keys.FirstOrDefault(
        key => !profile.GetValueOrDefault(key, "false").Equals("false", StringComparison.OrdinalIgnoreCase));

    private bool IsIn(string prefix) => settings.Region.StartsWith(prefix, StringComparison.Ordinal);

    private (string Plain, string? DualStack) Domains(bool needsDualStack)
    {
        string region = settings.Region;
        if (region is not [.., >= '0' and <= '9']
            || IsIn("fips-")
            || !region.All(static c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '-'))
        {
            throw new IOException(
                $"\"{region}\" is not an AWS region: set AWS_REGION to a name such as eu-west-1, or name the server in "
                + $"AWS_ENDPOINT_URL. For FIPS, set {Fips}=true");
        }

        (_, string plain, string? dualStack) = Partitions.First(partition => IsIn(partition.RegionPrefix));
        return (needsDualStack && dualStack is null) || (UsesFips && IsIn("cn-"))
            ? throw new IOException(
                $"netcd knows no such endpoint in {region}: set {Fips} and {DualStack} to false, and name the server "
                + "in AWS_ENDPOINT_URL_S3")
            : (plain, dualStack);
    }
}
