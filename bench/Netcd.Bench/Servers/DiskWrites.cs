using System.Globalization;

namespace Netcd.Bench.Servers;

/// <summary>
/// Reads how much all processes have written to a block device. A process's own counter can be ten times too high,
/// because the kernel charges it for a whole folio of the page cache even if only one block of it is written.
/// </summary>
internal static class DiskWrites
{
    private const int SectorBytes = 512;
    private const int SectorsWrittenField = 6;

    /// <summary>Returns the bytes written to the device of a directory, or null if it has no block device.</summary>
    public static async Task<double?> ReadAsync(string directory)
    {
        string device = await Generator.RunAsync("stat", ["--printf=%Hd:%Ld", directory]);
        string path = $"/sys/dev/block/{device}/stat";
        if (!File.Exists(path))
        {
            return null;
        }

        string[] fields = (await File.ReadAllTextAsync(path)).Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return SectorBytes * double.Parse(fields[SectorsWrittenField], CultureInfo.InvariantCulture);
    }
}
