using Amazon.Runtime;

namespace Netcd.Backup.Stores;

/// <summary>Gets credentials from the <c>credential_process</c> of a profile. Calls must not overlap.</summary>
internal sealed class ProcessCredentials(string profileName, string command)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    // The SDK cannot stop the command. If it hangs, the next call waits for it again instead of starting another one.
    private Task<RefreshingAWSCredentials.CredentialsRefreshState>? _running;

    /// <summary>Runs the command.</summary>
    /// <exception cref="IOException">It failed, or has not ended in time.</exception>
    public AwsCredentials Fetch()
    {
        try
        {
            using var process = new ProcessAWSCredentials(command);
            _running = _running is { IsCompleted: false } ? _running : process.DetermineProcessCredentialAsync();
            var result = _running.WaitAsync(Timeout).GetAwaiter().GetResult();
            return AwsCredentials.Of(result.Credentials, result.Expiration);
        }
        catch (Exception e) when (e is ProcessAWSCredentialException or TimeoutException)
        {
            throw AwsHttp.Reword(e, $"the credential_process of the AWS profile {profileName} failed: {e.Message}");
        }
    }
}
