using System.Net;
using System.Net.NetworkInformation;

namespace Netcd.Backup.Tests;

/// <summary>
/// The base of every test that runs code of the AWS SDK, in this process or in another. The SDK knows the addresses of
/// the instance metadata service and of container agents, so such a test fails before it starts unless nothing but
/// loopback can be reached. <c>tests/run-extended.sh</c> provides that, so these tests must be extended tests.
/// </summary>
public abstract class SdkTest
{
    private static readonly string[] Endpoints =
        ["AWS_EC2_METADATA_SERVICE_ENDPOINT", "AWS_CONTAINER_CREDENTIALS_FULL_URI"];

    protected SdkTest() => Assert.True(
        NetworkInterface.GetAllNetworkInterfaces().All(IsLoopbackOrUnused) && Endpoints.All(NamesLoopback),
        "This test needs a network namespace with only loopback. Run scripts/test-extended.sh.");

    // Some kernels put inactive tunnel devices into every namespace.
    private static bool IsLoopbackOrUnused(NetworkInterface device) =>
        device.GetIPProperties().UnicastAddresses.All(static unicast => IPAddress.IsLoopback(unicast.Address));

    private static bool NamesLoopback(string variable) =>
        Uri.TryCreate(Environment.GetEnvironmentVariable(variable), UriKind.Absolute, out Uri? url) && url.IsLoopback;
}
