namespace Netcd.Backup.Stores;

/// <summary>The settings from which the SDK derives the URL of a service.</summary>
/// <param name="Url">The URL that replaces Amazon's, or null.</param>
/// <param name="Region">The region. With a URL, it can be any name that the server expects in signatures.</param>
/// <param name="UsesFips">Whether Amazon's FIPS endpoint is selected.</param>
/// <param name="UsesDualStack">Whether Amazon's dual-stack endpoint is selected.</param>
internal sealed record AwsEndpoint(string? Url, string Region, bool UsesFips, bool UsesDualStack)
{
    private const string Fips = "AWS_USE_FIPS_ENDPOINT";
    private const string DualStack = "AWS_USE_DUALSTACK_ENDPOINT";

    /// <summary>Whether the SDK accepts the name of the region, which it treats as a part of a host name.</summary>
    public bool HasValidRegion => Region is [not '-', ..] and [.., not '-'] and { Length: < 64 }
        && Region.All(static c => char.IsAsciiLetterOrDigit(c) || c == '-');

    /// <summary>Reads the settings for <c>S3</c> or <c>STS</c>.</summary>
    /// <exception cref="IOException">A setting is invalid.</exception>
    public static AwsEndpoint Of(string service, AwsSettings settings)
    {
        string section = service.ToLowerInvariant();
        bool usesFips = settings.IsOn(Fips, "use_fips_endpoint");
        bool usesDualStack = settings.IsOn(DualStack, "use_dualstack_endpoint");
        string? address = settings.IgnoresUrls ? null
            : settings.Variable("AWS_ENDPOINT_URL_" + service)
            ?? settings.Get("AWS_ENDPOINT_URL", $"services.{section}.endpoint_url")
            ?? settings.Profile.GetValueOrDefault("endpoint_url")
            ?? settings.Profile.GetValueOrDefault($"{section}.endpoint_url");
        if (address is null)
        {
            usesDualStack |= settings.IsOn(DualStack, $"{section}.use_dualstack_endpoint");
            var amazon = new AwsEndpoint(null, settings.Region, usesFips, usesDualStack);
            return amazon.HasValidRegion && amazon.Region.Any(char.IsAsciiDigit)
                ? amazon with { Region = amazon.Region.ToLowerInvariant() }
                : throw new IOException(
                    $"\"{amazon.Region}\" is not an AWS region: set AWS_REGION to a name such as eu-west-1, or name "
                    + "the server in AWS_ENDPOINT_URL");
        }

        Uri url = AwsHttp.Url(address, "AWS_ENDPOINT_URL");
        return usesFips || usesDualStack
            ? throw new IOException(
                $"a FIPS or dual-stack endpoint cannot be combined with your own URL for {service}: remove the URL, "
                + $"or set {(usesFips ? Fips : DualStack)}=false")
            : new($"{url.Scheme}://{url.Authority}{url.AbsolutePath.TrimEnd('/')}", settings.Region, false, false);
    }
}
