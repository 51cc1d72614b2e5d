using System.Net;
using Amazon.Runtime;
using Amazon.Util;

namespace Netcd.Backup.Stores;

/// <summary>
/// Gets the credentials of an EC2 instance role. This is the only code that uses the instance metadata service. The SDK
/// takes its address from the environment of the process.
/// </summary>
internal static class InstanceCredentials
{
    // Without a proxy object, the SDK would send the token and receive the keys through HTTP_PROXY.
    private static readonly WebProxy NoProxy = new();

    /// <summary>Asks the service, with IMDSv2.</summary>
    /// <exception cref="IOException">It did not respond, or the instance has no role.</exception>
    public static AwsCredentials Fetch()
    {
        try
        {
            EC2InstanceMetadata.Proxy ??= NoProxy;
            using var role = new InstanceProfileAWSCredentials(NoProxy);
            return AwsCredentials.Of(role.GetCredentials(), role.Expiration);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            throw AwsHttp.Reword(
                e,
                $"cannot get the instance role from the metadata service: {e.GetBaseException().Message} (the instance "
                + "needs a role, and a container needs a hop limit of 2)");
        }
    }
}
