using System.Text;
using Netcd.Storage.Disk.Memory;

namespace Netcd.Backup.Tests;

/// <summary>A home directory with AWS settings.</summary>
internal static class AwsHome
{
    /// <summary>Writes the default profile, and returns an environment with these space-separated variables.</summary>
    public static Func<string, string?> Configure(MemoryDisk disk, string variables, string profile)
    {
        disk.WriteFile("/user/.aws/config", Encoding.UTF8.GetBytes("[default]\n" + profile));
        return $"HOME=/user {variables}".Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .ToDictionary(static pair => pair.Split('=')[0], static pair => pair.Split('=')[1]).GetValueOrDefault;
    }
}
