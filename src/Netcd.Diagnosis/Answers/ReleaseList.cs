namespace Netcd.Diagnosis.Answers;

/// <summary>Describes which program each member runs.</summary>
internal static class ReleaseList
{
    /// <summary>Returns one line, or null if no member's program is known.</summary>
    /// <param name="members">Each member's netcd release (empty for etcd, null if unknown) and etcd version.</param>
    public static string? Describe(IEnumerable<(string Name, string? Release, string? Version)> members)
    {
        string[] groups =
        [
            .. from member in members
               where member.Release is not null
               group member.Name by member.Release == "" ? $"etcd {member.Version}".Trim() : $"netcd {member.Release}"
               into same
               select $"{same.Key} on {string.Join(", ", same)}",
        ];
        return groups.Length > 0 ? $"Releases: {string.Join("; ", groups)}" : null;
    }
}
