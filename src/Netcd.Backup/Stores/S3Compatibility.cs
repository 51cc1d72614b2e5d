using Amazon;
using Amazon.Runtime;
using Amazon.Runtime.Internal;

namespace Netcd.Backup.Stores;

/// <summary>Adjusts a request before it is signed, where the SDK relies on something that only Amazon does.</summary>
internal sealed class S3Compatibility(AwsEndpoint endpoint) : PipelineHandler
{
    /// <inheritdoc/>
    public override Task<T> InvokeAsync<T>(IExecutionContext executionContext)
    {
        IRequest request = executionContext.RequestContext.Request;

        // The SDK escapes parameters but not subresources, and the upload IDs of some servers contain "+" or "=".
        if (request.SubResources.Remove("uploadId", out string? upload))
        {
            request.Parameters["uploadId"] = upload;
            request.UseQueryString = true;
        }

        // The SDK's own setting would reject a region such as home_lab, and turn RegionOne into lowercase.
        if (endpoint.Url is not null)
        {
            request.AuthenticationRegion = endpoint.Region;
            if (endpoint.HasValidRegion && endpoint.Region.Any(char.IsAsciiLetterUpper))
            {
                request.AlternateEndpoint = RegionEndpoint.GetBySystemName(endpoint.Region);
            }
        }

        return base.InvokeAsync<T>(executionContext);
    }
}
