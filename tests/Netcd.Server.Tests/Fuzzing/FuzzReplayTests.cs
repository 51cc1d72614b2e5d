using Netcd.Fuzz;

namespace Netcd.Server.Tests.Fuzzing;

/// <summary>Replays the seeds and past findings of the fuzz targets. See tools/Netcd.Fuzz/README.md.</summary>
public sealed class FuzzReplayTests
{
    private static readonly string Directory = Path.Combine(AppContext.BaseDirectory, "Fuzzing", "testdata");

    public static TheoryData<string> Targets => [.. FuzzTarget.All.Keys];

    public static TheoryData<string> Findings => [.. new DirectoryInfo(Directory).GetFiles().Select(file => file.Name)];

    [Theory]
    [MemberData(nameof(Targets))]
    public void Parser_accepts_every_seed(string name)
    {
        FuzzTarget target = FuzzTarget.All[name]();
        Assert.NotEmpty(target.Seeds());
        Assert.All(target.Seeds(), seed => Assert.True(target.Check(seed)));
    }

    [Theory]
    [MemberData(nameof(Findings))]
    public void Finding_stays_fixed(string file)
    {
        FuzzTarget target = FuzzTarget.All[file.Split('-')[0]]();
        byte[] input = File.ReadAllBytes(Path.Combine(Directory, file));
        Assert.Null(Record.Exception(() => target.Check(input)));
    }
}
