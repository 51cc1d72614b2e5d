using System.Text;
using Netcd.Backup.Format;
using Netcd.Backup.Stores;
using Netcd.Storage.Disk.Memory;
using Netcd.TestSupport;

namespace Netcd.Backup.Tests;

public sealed class ArchiveTests
{
    private const string Secret = "q3JbVn0m1o8Zk5yH2tWc7uXe9dLs4aPf6gRi+/TN0vM=";

    private readonly MemoryDisk _disk = new();

    [Fact]
    public void Every_changed_byte_every_cut_and_another_name_are_refused()
    {
        BackupArchive archive = Written(Key(Secret));
        Assert.Equal(["one", "two"], Read(archive, "t/f"));
        byte[] whole = _disk.ReadFile("/b/t/f");
        for (int i = 0; i < whole.Length; i++)
        {
            _disk.WriteFile("/b/t/f", whole);
            _disk.Corrupt("/b/t/f", i);
            Assert.Throws<IOException>(() => Read(archive, "t/f"));
            _disk.WriteFile("/b/t/f", whole.AsSpan(0, i));
            Assert.Contains("truncated", Assert.Throws<IOException>(() => Read(archive, "t/f")).Message);
        }

        _disk.WriteFile("/b/t/g", whole);
        Assert.Contains("renamed", Assert.Throws<IOException>(() => Read(archive, "t/g")).Message);
    }

    [Fact]
    public void A_block_larger_than_the_read_buffer_is_read_whole()
    {
        IBackupStore store = Written(BackupKey.None).Store;
        byte[] block = new byte[5 << 20];
        new Random(1).NextBytes(block);
        store.Write("t/large", [block]);

        using var reader = new StoreReader(store, "t/large", block[..3]);

        Assert.True(reader.Take(block.Length).AsSpan().SequenceEqual(block));
    }

    [Fact]
    public void A_large_file_is_read_on_several_threads_with_the_same_checks()
    {
        BackupArchive archive = Written(BackupKey.None);
        byte[] content = new byte[45 << 20];
        new Random(1).NextBytes(content);
        archive.Write(
            "t/large", new byte[BackupArchive.SaltBytes],
            content.Chunk(64 << 10).Select(static block => (ReadOnlyMemory<byte>)block), static () => true);
        byte[] file = _disk.ReadFile("/b/t/large");
        var world = new ThreadWorld();

        Assert.Equal(content.Length, Compare());
        _disk.Corrupt("/b/t/large", file.Length - 1);
        Assert.Contains("was changed", Assert.Throws<IOException>(() => Compare()).Message);
        _disk.WriteFile("/b/t/large", file.AsSpan(0, 8 << 20));
        Assert.Contains("truncated", Assert.Throws<IOException>(() => Compare()).Message);

        int Compare() => archive.ReadParts("t/large", world).Aggregate(0, (done, part) =>
        {
            Assert.True(content.AsSpan(done).StartsWith(part.Span));
            return done + part.Length;
        });
    }

    [Theory]
    [InlineData(Secret, "", "is encrypted: name its key")]
    [InlineData(Secret, Secret + "x", "another key")]
    [InlineData("", Secret, "without a key")]
    public void A_wrong_key_is_told_from_damage(string written, string read, string error) =>
        Assert.Contains(error, Assert.Throws<IOException>(() => Read(new BackupArchive(Written(Key(written)).Store, Key(read)), "t/f")).Message);

    [Theory]
    [InlineData("utf-8")]
    [InlineData("utf-16")]
    [InlineData("utf-16BE")]
    public void A_key_is_the_same_however_an_editor_saved_it(string encoding) =>
        Assert.Equal(["one", "two"], Read(new BackupArchive(Written(Key(Secret)).Store, Key($"\uFEFF {Secret}\r\n", encoding)), "t/f"));

    [Fact]
    public void A_short_key_is_refused() => Assert.Contains("openssl rand", Assert.Throws<IOException>(() => Key("password")).Message);

    [Fact]
    public void A_write_that_fails_leaves_nothing()
    {
        _disk.Capacity = 0;
        Assert.ThrowsAny<IOException>(() => Written(BackupKey.None));
        Assert.Empty(_disk.List("/b/t"));
    }

    [Theory]
    [InlineData("gs://bucket", "name a directory, or s3://")]
    [InlineData("s3://", "name a directory, or s3://")]
    [InlineData("S3://bucket/etcd", "set AWS_ACCESS_KEY_ID")]
    public void A_location_that_cannot_work_says_why(string location, string error) =>
        Assert.Contains(error, Assert.Throws<IOException>(() => BackupLocation.Open(location, static _ => null, _disk, TimeProvider.System)).Message);

    private static string[] Read(BackupArchive archive, string name) => [.. archive.Read(name).Select(static block => Encoding.UTF8.GetString(block.Span))];

    private BackupKey Key(string text, string encoding = "utf-8")
    {
        _disk.WriteFile("/key", Encoding.GetEncoding(encoding).GetBytes(text));
        return BackupKey.Read(_disk, text.Length == 0 ? "" : "/key");
    }

    private BackupArchive Written(BackupKey key)
    {
        var archive = new BackupArchive(new FolderStore(_disk, "/b"), key);
        archive.Write("t/f", new byte[BackupArchive.SaltBytes], ["one"u8.ToArray(), "two"u8.ToArray()]);
        return archive;
    }
}
