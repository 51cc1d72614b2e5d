using System.Buffers;
using System.Text;
using Netcd.Core.State.V2;

namespace Netcd.Core.Tests.V2;

public sealed class V2ListingTests
{
    private const long Now = V2Time.Earliest;
    private readonly V2Store _store = new();
    private readonly ArrayBufferWriter<byte> _output = new(1 << 20);

    [Fact]
    public void Small_files_keep_their_order_among_large_files_and_directories()
    {
        string large = new('x', V2NodeView.StepLength + 1);
        Set("/1/d/a", "<");
        Set("/1/d/b", large);
        Set("/1/d/c/_hidden", "");
        Set("/1/d/e/f", "");
        Set("/1/d/g", "g");

        Listing().WriteTo(new GoJsonWriter(_output), "/1");

        string expected = $$"""
            {"key":"/d","dir":true,"nodes":[
            {"key":"/d/a","value":"\u003c","modifiedIndex":1,"createdIndex":1},
            {"key":"/d/b","value":"{{large}}","modifiedIndex":2,"createdIndex":2},
            {"key":"/d/c","dir":true,"modifiedIndex":3,"createdIndex":3},
            {"key":"/d/e","dir":true,"nodes":[
            {"key":"/d/e/f","value":"","modifiedIndex":4,"createdIndex":4}
            ],"modifiedIndex":4,"createdIndex":4},
            {"key":"/d/g","value":"g","modifiedIndex":5,"createdIndex":5}
            ],"modifiedIndex":1,"createdIndex":1}
            """;
        Assert.Equal(expected.ReplaceLineEndings(""), Encoding.UTF8.GetString(_output.WrittenSpan));
    }

    [Fact]
    public void Each_small_file_takes_a_step_and_allocates_nothing()
    {
        const int Files = 5000;
        for (int i = 0; i < Files; i++)
        {
            Set($"/1/d/{i}", "value");
        }

        long before = GC.GetAllocatedBytesForCurrentThread();
        int steps = Listing().WriteInSteps(new GoJsonWriter(_output), "/1").Count();

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, Files * 10);
        Assert.InRange(steps, Files, Files + 2);
    }

    private void Set(string path, string value) =>
        Assert.False(_store.Set(path, false, value, V2Ttl.Permanent, Now).Failed);

    private V2NodeView Listing() => _store.Get("/1/d", recursive: true, Now).Event!.Node;
}
