namespace Netcd.Storage.Disk.Memory;

internal sealed partial class MemoryDisk
{
    /// <summary>Whether a mapped read of an unreadable block has ended the process, which loses no writes.</summary>
    public bool HasBusError { get; internal set; }

    /// <summary>
    /// Simulates a power loss and restart. <paramref name="random"/> decides which unsynced changes survive, are lost,
    /// are torn or are reordered.
    /// </summary>
    public void Crash(Random random)
    {
        lock (Gate)
        {
            long first = Math.Max(0, _sequence - random.Next(64));
            CrashPlan whole = CrashPlan.Draw(random, first, _sequence);
            bool alike = random.Next(2) == 0;
            foreach (NameChange change in _pendingNames)
            {
                if (whole.Keeps(change.Sequence))
                {
                    change.ApplyToDurable();
                }
            }

            _root.RestoreDurable();
            foreach (MemoryInode file in _root.Files().Distinct())
            {
                file.Crash(alike ? whole : CrashPlan.Draw(random, first, _sequence));
            }

            _pendingNames.Clear();
            Restart();
        }
    }

    /// <summary>
    /// Returns a copy of the disk as it would be after a power loss in which no unsynced change survives. This disk and
    /// its open files are unaffected.
    /// </summary>
    public MemoryDisk AfterPowerLoss()
    {
        MemoryDisk copy = Clone();
        copy._root.RestoreDurable();
        foreach (MemoryInode file in copy._root.Files().Distinct())
        {
            file.Crash(CrashPlan.LosesAll);
        }

        copy._pendingNames.Clear();
        return copy;
    }

    /// <summary>
    /// Simulates kill -9 and a restart. Handles and locks are lost, and unsynced changes remain, still unsynced.
    /// </summary>
    public void Kill()
    {
        lock (Gate)
        {
            Restart();
        }
    }

    /// <summary>
    /// Returns an independent copy of all files and unsynced changes. Open handles and injected faults are not copied.
    /// </summary>
    public MemoryDisk Clone()
    {
        lock (Gate)
        {
            var nodes = new Dictionary<MemoryNode, MemoryNode>();
            var copy = new MemoryDisk { _sequence = _sequence, Effects = Effects, Capacity = Capacity };
            copy.HasWindowsRules = HasWindowsRules;
            foreach (NameChange change in _pendingNames)
            {
                copy._pendingNames.Add(change with
                {
                    Node = CloneOf(change.Node, nodes),
                    From = change.From is null ? null : (MemoryDirectory)CloneOf(change.From, nodes),
                    To = change.To is null ? null : (MemoryDirectory)CloneOf(change.To, nodes),
                });
            }

            copy._root = (MemoryDirectory)CloneOf(_root, nodes);
            return copy;
        }
    }

    /// <summary>
    /// Durably replaces all files with those of another disk. Open handles become invalid, as after <see cref="Kill"/>.
    /// </summary>
    public void ReplaceWith(MemoryDisk other)
    {
        MemoryDisk copy = other.Clone();
        lock (Gate)
        {
            _root = copy._root;
            _pendingNames.Clear();
            _pendingNames.AddRange(copy._pendingNames);
            _sequence = Math.Max(_sequence, copy._sequence);
            Restart();
        }
    }

    /// <summary>Content of a file, for assertions.</summary>
    public byte[] ReadFile(string path)
    {
        lock (Gate)
        {
            MemoryInode file = Find(path) as MemoryInode ?? throw Missing("open", path);
            var content = new byte[file.Length];
            file.Read(content, 0);
            return content;
        }
    }

    /// <summary>Creates a durable file, and its parent directories if necessary.</summary>
    /// <param name="path">The path of the file.</param>
    /// <param name="content">The start of its content.</param>
    /// <param name="length">The file's length, if the content is to be followed by zeros.</param>
    public void WriteFile(string path, ReadOnlySpan<byte> content, long length = 0)
    {
        lock (Gate)
        {
            MemoryDirectory at = _root;
            string[] parts = [.. Parts(path)];
            foreach (string part in parts.AsSpan(0, parts.Length - 1))
            {
                MemoryNode next = at.Names.GetValueOrDefault(part) ?? new MemoryDirectory();
                at.Names[part] = at.DurableNames[part] = next;
                at = (MemoryDirectory)next;
            }

            var file = new MemoryInode();
            file.Write(content, 0, NextSequence());
            file.SetLength(Math.Max(length, content.Length), NextSequence());
            file.Sync();
            at.Names[parts[^1]] = at.DurableNames[parts[^1]] = file;
        }
    }

    /// <summary>Flips bits of a file at rest.</summary>
    public void Corrupt(string path, long offset, byte mask = 1)
    {
        lock (Gate)
        {
            (Find(path) as MemoryInode ?? throw Missing("open", path)).Corrupt(offset, mask);
        }
    }

    /// <summary>
    /// Makes the 4 KiB block at an offset unreadable until it is written again. A read of it fails with EIO. A mapped
    /// read turns the power off, because it would kill a real process.
    /// </summary>
    public void MakeUnreadable(string path, long offset)
    {
        lock (Gate)
        {
            (Find(path) as MemoryInode ?? throw Missing("open", path)).Bad.Add(offset);
        }
    }

    private static MemoryNode CloneOf(MemoryNode node, Dictionary<MemoryNode, MemoryNode> done)
    {
        if (done.TryGetValue(node, out MemoryNode? copy))
        {
            return copy;
        }

        if (node is MemoryInode file)
        {
            return done[node] = file.Clone();
        }

        var from = (MemoryDirectory)node;
        var to = new MemoryDirectory();
        done[node] = to;
        foreach ((string name, MemoryNode child) in from.Names)
        {
            to.Names.Add(name, CloneOf(child, done));
        }

        foreach ((string name, MemoryNode child) in from.DurableNames)
        {
            to.DurableNames.Add(name, CloneOf(child, done));
        }

        return to;
    }

    private void Restart()
    {
        _boot++;
        _off = HasBusError = false;
        _users.Clear();
        CrashAtEffect = long.MaxValue;
    }
}
