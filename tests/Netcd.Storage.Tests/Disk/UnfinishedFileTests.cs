using System.Text;
using Netcd.Storage.Disk;
using Netcd.Storage.Disk.Local;
using Netcd.TestSupport;

namespace Netcd.Storage.Tests.Disk;

public sealed class UnfinishedFileTests : IDisposable
{
    private readonly TempFolder _folder = new();
    private readonly LocalDisk _disk = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Overlapping_writers_publish_only_their_own_content()
    {
        using UnfinishedFile first = Write("first"), second = Write("second"), canceled = Write("torn");

        first.Publish();
        Assert.Equal("first", File.ReadAllText(_folder["backup"]));

        // This one takes the name that the first writer has given up.
        using UnfinishedFile next = Write("next");
        first.Dispose();
        canceled.Dispose();
        second.Publish();
        Assert.Equal("second", File.ReadAllText(_folder["backup"]));
        next.Publish();
        Assert.Equal(["backup"], _disk.List(_folder.Path));
    }

    [Theory]
    [InlineData("backup.part")]
    [InlineData("backup.2.part")]
    [InlineData("backup.part", "backup.2.part")]
    public void The_files_of_dead_writers_are_deleted(params string[] names)
    {
        Array.ForEach(names, name => File.WriteAllText(_folder[name], "a longer leftover"));
        using UnfinishedFile file = Write("new");
        file.Publish();

        Assert.Equal("new", File.ReadAllText(_folder["backup"]));
        Assert.Equal(["backup"], _disk.List(_folder.Path));
    }

    [LinuxFact]
    public void A_file_that_another_program_has_replaced_is_neither_published_nor_deleted()
    {
        using (UnfinishedFile file = Write("whole"))
        {
            File.Delete(_folder["backup.part"]);
            File.WriteAllText(_folder["backup.part"], "torn");
            Assert.Throws<IOException>(file.Publish);
        }

        Assert.Equal(["backup.part"], _disk.List(_folder.Path));
    }

    private UnfinishedFile Write(string content)
    {
        var unfinished = UnfinishedFile.Create(_disk, _folder["backup"]);
        unfinished.File.Write(Encoding.UTF8.GetBytes(content), 0);
        return unfinished;
    }
}
