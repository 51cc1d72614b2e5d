namespace Netcd.Etcd.Init;

/// <summary>What the command line of <c>etcd init</c> says.</summary>
/// <param name="Members">Members in their order.</param>
/// <param name="Users">Users besides root who get a certificate.</param>
/// <param name="Clients">Clients who get a certificate that names no user, because they log in with a password.</param>
/// <param name="Days">How long certificates are valid.</param>
/// <param name="ConfigDir">Where configuration and certificates will be on the machines; empty for the usual place.</param>
/// <param name="DataDir">Where the data will be; empty for the usual place.</param>
internal sealed record InitSettings(IReadOnlyList<PlannedMember> Members, IReadOnlyList<string> Users, IReadOnlyList<string> Clients, long Days, string ConfigDir, string DataDir)
{
    /// <summary>The clients whose certificates are revoked.</summary>
    public IReadOnlyList<string> Revoked { get; init; } = [];

    /// <summary>The location of the encrypted backup, or an empty string.</summary>
    public string BackupTo { get; init; } = "";
}
