namespace Netcd.Storage.Disk.Memory;

/// <summary>The blocks of a file that cannot be read until they are written again.</summary>
internal sealed class BadBlocks
{
    private const int Size = 4096;

    private readonly List<long> _starts = [];

    public void Add(long offset) => _starts.Add(offset / Size * Size);

    public void AddAll(BadBlocks other) => _starts.AddRange(other._starts);

    public bool Overlap(long offset, long length)
    {
        foreach (long start in _starts)
        {
            if (start < offset + length && offset < start + Size)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>Forgets the blocks that begin in a range, as a disk remaps a sector when it is written.</summary>
    public void Replace(long from, long to) => _starts.RemoveAll(start => from <= start && start < to);
}
