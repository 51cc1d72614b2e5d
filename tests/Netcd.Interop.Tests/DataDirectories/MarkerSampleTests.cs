using System.Text.Json;
using Netcd.Core.Bootstrap;
using Netcd.Core.Host.Offline;
using Netcd.Interop.Tests.Support;
using Netcd.Storage.Disk.Local;
using Netcd.TestSupport;

namespace Netcd.Interop.Tests.DataDirectories;

/// <summary>The markers that earlier releases leave during a long life neither stop a member nor get lost.</summary>
public sealed class MarkerSampleTests
{
    public static TheoryData<string> Samples =>
    [
        .. Directory.GetFiles(Path.Join(RepositoryPaths.TestData, "datadir", "markers"))
            .Select(static path => Path.GetFileName(path).Replace(".tar.br", "")),
    ];

    [LinuxTheory]
    [MemberData(nameof(Samples))]
    public void The_member_restarts_from_its_data_and_keeps_its_markers(string sample)
    {
        using var folder = new TempFolder();
        string directory = Fixtures.Unpack($"markers/{sample}", folder);
        string[] expected = [.. sample.Split('+')[1..].Where(name => !IsEmptyFile($"{directory}/member/{name}"))];
        MemberOptions options = OfflineMember.OptionsFor(directory) with { AutoJoin = true, AutoRejoin = true };
        var disk = new LocalDisk();

        var preview = new StartPreview(options, disk, TimeProvider.System);
        new Markers(disk, directory).Settle();

        Assert.Null(preview.Plan.Cause);
        Assert.Equal(StartKind.Restart, preview.Plan.Kind);
        IEnumerable<string> found = Enum.GetValues<Marker>().Where(new Markers(disk, directory).Has)
            .Select(static marker => JsonNamingPolicy.KebabCaseLower.ConvertName(marker.ToString()));
        Assert.Equal(expected.Order(), found.Order());
    }

    private static bool IsEmptyFile(string path) => File.Exists(path) && File.ReadAllText(path).Trim().Length == 0;
}
