namespace Netcd.Extensions.Leaders;

/// <summary>Passes the state of an election to the health check of its client. Thread-safe.</summary>
/// <param name="clientName">The service key of the client, or null for the default client.</param>
internal sealed class ElectionStatus(string? clientName)
{
    private volatile string? _denial;

    public string? ClientName => clientName;

    /// <summary>The reason why this process may not campaign, or null.</summary>
    public string? Denial
    {
        get => _denial;
        set => _denial = value;
    }
}
