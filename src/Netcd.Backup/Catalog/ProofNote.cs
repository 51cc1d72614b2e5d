namespace Netcd.Backup.Catalog;

/// <summary>An empty file that records a proof, so that all members and their later starts know of it.</summary>
/// <param name="Time">When it was written.</param>
/// <param name="Kind">One of the constants.</param>
internal sealed record ProofNote(DateTimeOffset Time, string Kind)
{
    public const string Prefix = "proof-";

    /// <summary>The member is restoring its backup, so the others need not.</summary>
    public const string Begun = "begun";

    /// <summary>Every file that the newest state needs could be read.</summary>
    public const string Read = "read";

    /// <summary>The backup was restored, and had the member's data.</summary>
    public const string Restored = "restored";

    public string Name => $"{Prefix}{BackupTime.ToName(Time)}-{Kind}";

    /// <summary>Reads a name, or returns null for that of another file.</summary>
    public static ProofNote? Parse(string name) =>
        name.Split('-') is ["proof", var text, var kind] && BackupTime.TryParseName(text, out DateTimeOffset time)
            ? new(time, kind)
            : null;
}
