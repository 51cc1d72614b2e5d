using System.Globalization;
using Netcd.Storage.Disk;

namespace Netcd.Core.Bootstrap;

/// <summary>The file <c>member/repair</c>, which carries a decision of <see cref="RepairPolicy"/> to a start.</summary>
/// <param name="Cause">The damage that was found.</param>
/// <param name="Step">What the next start does.</param>
/// <param name="Number">The index of the database to install, or else the size of the leader's if it is known.</param>
internal sealed record RepairRecord(string Cause, RepairStep Step, ulong Number = 0)
{
    /// <summary>The cause for replacing an intact database. It is stored, so it must not be reworded.</summary>
    public const string Divergence = "the member has different keys than the majority";

    /// <summary>Whether the database is intact, but its keys differ from those of the majority.</summary>
    public bool IsOfDivergence => Cause == Divergence;

    /// <summary>Whether the next start does not open the database.</summary>
    public bool SkipsDatabase => Step is RepairStep.Fetch or RepairStep.FetchOrWait;

    /// <summary>Returns the record, or null if there is none. A step that is not understood means a check.</summary>
    public static RepairRecord? Read(IDisk disk, string dataDirectory)
    {
        SideFile file = FileIn(disk, dataDirectory);
        return !disk.FileExists(file.Path) ? null : file.Read() switch
        {
            [var cause, var index] when Parse(index) > 0 => new(cause, RepairStep.Install, Parse(index)),
            [var cause, var name, var size] when Enum.TryParse(name, out RepairStep step) =>
                new(cause, step, Parse(size)),
            var lines => new(lines.FirstOrDefault("unknown"), RepairStep.Check),
        };
    }

    /// <summary>Deletes the record durably.</summary>
    public static void Delete(IDisk disk, string dataDirectory) => FileIn(disk, dataDirectory).Delete();

    /// <summary>Stores the record durably. Release 0.2.0 understands the cause and the index to install.</summary>
    public void Write(IDisk disk, string dataDirectory)
    {
        (string cause, string number) = (Cause.ReplaceLineEndings(" "), Number.ToString(CultureInfo.InvariantCulture));
        FileIn(disk, dataDirectory).Write(Step == RepairStep.Install ? [cause, number] : [cause, $"{Step}", number]);
    }

    private static SideFile FileIn(IDisk disk, string dataDirectory) => new(disk, dataDirectory, "repair");

    private static ulong Parse(string text) =>
        ulong.TryParse(text, CultureInfo.InvariantCulture, out ulong number) ? number : 0;
}
