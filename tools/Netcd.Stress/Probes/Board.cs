using System.IO.MemoryMappedFiles;
using Microsoft.Win32.SafeHandles;

namespace Netcd.Stress.Probes;

/// <summary>
/// Memory that all processes of a run share. The tool uses it to move the focus while the servers keep running, and
/// they mark the sites that they visit. Accesses are not synchronized, because a late value does no harm.
/// </summary>
internal static unsafe class Board
{
    public const int MaxSites = 1 << 15;

    private const int HeaderBytes = 3 * sizeof(int);

    private static readonly int* Header = Map();

    /// <summary>The directory of the rewritten programs, which also has the other files of the run.</summary>
    public static string Directory => Path.GetDirectoryName(typeof(Board).Assembly.Location)!;

    /// <summary>The number of the source file in which threads pause, or 0 for none.</summary>
    public static ref int Focus => ref Header[0];

    /// <summary>Selects the sites that pause in this round.</summary>
    public static ref int Seed => ref Header[1];

    /// <summary>The longest delay of a sync, in milliseconds.</summary>
    public static ref int SyncDelay => ref Header[2];

    /// <summary>Whether each pause site was visited since this was last cleared.</summary>
    public static Span<bool> Visited => new((byte*)Header + HeaderBytes, MaxSites);

    private static int* Map()
    {
        using var file = new FileStream(
            Path.Join(Directory, "board"), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.ReadWrite);
        using var mapped = MemoryMappedFile.CreateFromFile(
            file, null, HeaderBytes + MaxSites, MemoryMappedFileAccess.ReadWrite, HandleInheritability.None, true);

        // The pointer is never released, so the view stays mapped until the process ends.
        SafeMemoryMappedViewHandle view = mapped.CreateViewAccessor().SafeMemoryMappedViewHandle;
        byte* start = null;
        view.AcquirePointer(ref start);
        return (int*)start;
    }
}
