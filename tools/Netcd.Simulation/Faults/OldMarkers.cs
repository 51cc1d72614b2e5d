using System.Text;
using Netcd.Core.Bootstrap;
using Netcd.Storage.Disk.Memory;

namespace Netcd.Simulation.Faults;

/// <summary>Leaves the markers of a stopped member as netcd 0.9 wrote them, with a file for each.</summary>
internal static class OldMarkers
{
    private const string Directory = "/data/member";

    public static void Write(MemoryDisk disk)
    {
        if (!disk.FileExists(Directory + "/markers") || new Markers(disk, "/data").DamagedFile is not null)
        {
            return;
        }

        string[] lines = Encoding.UTF8.GetString(disk.ReadFile(Directory + "/markers")).Split('\n')[..^2];
        foreach (var marker in lines.Select(static line => line.Split(' ', 2)).GroupBy(p => p[0], p => p[1])
            .Where(static marker => marker.Key is not ("version" or "wal" or "owner")))
        {
            // The record of a repair did not name that step.
            string text = string.Concat(marker.Where(static line => line != "Install").Select(line => line + "\n"));
            disk.WriteFile($"{Directory}/{marker.Key}", Encoding.UTF8.GetBytes(text));
        }

        disk.Delete(Directory + "/markers");
        disk.SyncDirectory(Directory);
    }
}
