namespace Netcd.Storage.Disk.Memory;

internal sealed partial class MemoryDisk
{
    /// <inheritdoc/>
    public bool FileExists(string path)
    {
        lock (Gate)
        {
            ThrowIfOff();
            return Find(path) is MemoryInode;
        }
    }

    /// <inheritdoc/>
    public bool DirectoryExists(string path)
    {
        lock (Gate)
        {
            ThrowIfOff();
            return Find(path) is MemoryDirectory;
        }
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> List(string directory)
    {
        lock (Gate)
        {
            Before(new(DiskOperationKind.List, directory));
            return Find(directory) is MemoryDirectory found ? [.. found.Names.Keys.Order(StringComparer.Ordinal)] : [];
        }
    }

    /// <inheritdoc/>
    public void CreateDirectory(string path)
    {
        lock (Gate)
        {
            MemoryDirectory at = _root;
            foreach (string part in Parts(path))
            {
                MemoryNode? next = at.Names.GetValueOrDefault(part);
                if (next is null)
                {
                    Before(new(DiskOperationKind.CreateDirectory, path));
                    next = new MemoryDirectory();
                    Change(next, null, "", at, part);
                }

                at = next as MemoryDirectory ?? throw new IOException($"mkdir {path}: not a directory");
            }
        }
    }

    /// <inheritdoc/>
    public void Rename(string from, string to)
    {
        lock (Gate)
        {
            (MemoryDirectory source, string oldName) = Parent(from, "rename");
            (MemoryDirectory target, string newName) = Parent(to, "rename");
            MemoryNode node = source.Names.GetValueOrDefault(oldName) ?? throw Missing("rename", $"{from} {to}");
            MemoryNode? replaced = target.Names.GetValueOrDefault(newName);
            if (replaced is MemoryDirectory { Names.Count: > 0 })
            {
                throw new IOException($"rename {from} {to}: directory not empty");
            }

            if (replaced is not null && replaced is MemoryDirectory != node is MemoryDirectory)
            {
                throw new IOException($"rename {from} {to}: {(node is MemoryDirectory ? "not" : "is")} a directory");
            }

            ThrowIfUsedBy<IDisposable>(replaced, "rename", $"{from} {to}");
            Before(new(DiskOperationKind.Rename, from));
            Change(node, source, oldName, target, newName);
        }
    }

    /// <inheritdoc/>
    public void Delete(string path)
    {
        lock (Gate)
        {
            (MemoryDirectory parent, string name) = Parent(path, "unlink");
            if (parent.Names.GetValueOrDefault(name) is MemoryNode node)
            {
                ThrowIfUsedBy<IFileMapping>(node, "unlink", path);
                Before(new(DiskOperationKind.Delete, path));
                Change(node is MemoryInode ? node : throw new IOException($"unlink {path}: is a directory"), parent, name, null, "");
            }
        }
    }

    /// <inheritdoc/>
    public void DeleteDirectory(string path)
    {
        lock (Gate)
        {
            if (Find(path) is MemoryDirectory directory)
            {
                (MemoryDirectory parent, string name) = Parent(path, "unlink");
                DeleteTree(path, directory, parent, name);
            }
        }
    }

    /// <inheritdoc/>
    public void SyncDirectory(string path)
    {
        lock (Gate)
        {
            MemoryDirectory directory = Find(path) as MemoryDirectory ?? throw Missing("open", path);
            Before(new(DiskOperationKind.SyncDirectory, path));

            // A change cannot become durable before an older one of the same directories.
            var directories = new HashSet<MemoryDirectory> { directory };
            var durable = new List<NameChange>();
            for (int i = _pendingNames.Count - 1; i >= 0; i--)
            {
                NameChange change = _pendingNames[i];
                if (change.Touches(directories))
                {
                    durable.Add(change);
                    _pendingNames.RemoveAt(i);
                    directories.UnionWith(((MemoryDirectory?[])[change.From, change.To]).OfType<MemoryDirectory>());
                }
            }

            durable.Reverse();
            durable.ForEach(c => c.ApplyToDurable());
        }
    }

    internal bool IsOtherNode(string path, MemoryNode node, int boot) => boot == _boot && Find(path) != node;

    private static IEnumerable<string> Parts(string path) =>
        path.Split([Path.AltDirectorySeparatorChar, Path.DirectorySeparatorChar], StringSplitOptions.RemoveEmptyEntries).Where(p => p != ".");

    private MemoryNode? Find(string path)
    {
        MemoryNode? at = _root;
        foreach (string part in Parts(path))
        {
            at = (at as MemoryDirectory)?.Names.GetValueOrDefault(part);
        }

        return at;
    }

    private (MemoryDirectory Directory, string Name) Parent(string path, string operation)
    {
        MemoryDirectory at = _root;
        string name = "";
        foreach (string part in Parts(path))
        {
            if (name.Length > 0)
            {
                at = at.Names.GetValueOrDefault(name) as MemoryDirectory ?? throw Missing(operation, path);
            }

            name = part;
        }

        return name.Length > 0 ? (at, name) : throw new IOException($"{operation} {path}: is a directory");
    }

    private void DeleteTree(string path, MemoryDirectory directory, MemoryDirectory parent, string name)
    {
        foreach ((string child, MemoryNode node) in directory.Names.OrderBy(n => n.Key, StringComparer.Ordinal).ToList())
        {
            if (node is MemoryDirectory below)
            {
                DeleteTree($"{path}/{child}", below, directory, child);
            }
            else
            {
                ThrowIfUsedBy<IFileMapping>(node, "unlink", $"{path}/{child}");
                Before(new(DiskOperationKind.Delete, $"{path}/{child}"));
                Change(node, directory, child, null, "");
            }
        }

        Before(new(DiskOperationKind.DeleteDirectory, path));
        Change(directory, parent, name, null, "");
    }

    private void Change(MemoryNode node, MemoryDirectory? from, string fromName, MemoryDirectory? to, string toName)
    {
        from?.Names.Remove(fromName);
        if (to is not null)
        {
            to.Names[toName] = node;
        }

        _pendingNames.Add(new NameChange(NextSequence(), node, from, fromName, to, toName));
    }
}
