using Netcd.Primitives;

namespace Netcd.Storage.Disk.Memory;

/// <summary>
/// A file system in memory that loses, tears and reorders what was not synced when it crashes. Deterministic: equal calls and
/// equal seeds give equal results. Thread-safe.
/// </summary>
internal sealed partial class MemoryDisk : IDisk
{
    internal const int NoSpaceErrno = 28;
    internal const int InputOutputErrno = 5;
    private const int PermissionDeniedErrno = 13;

    private readonly List<NameChange> _pendingNames = [];
    private readonly Dictionary<IDisposable, MemoryNode> _users = [];
    private MemoryDirectory _root = new();
    private long _sequence;
    private int _boot;
    private bool _off;

    /// <summary>Called under the disk's lock before each operation. It may throw or return a fault to inject.</summary>
    public Func<DiskOperation, DiskFault>? Faults { get; set; }

    /// <summary>The number of changes and syncs requested so far (see <see cref="DiskOperation.IsEffect"/>).</summary>
    public long Effects { get; private set; }

    /// <summary>The number of the change, starting at 1, before which the power fails. A crash resets it.</summary>
    public long CrashAtEffect { get; set; } = long.MaxValue;

    /// <summary>The maximum total size of all files. Growing beyond it fails with ENOSPC.</summary>
    public long Capacity { get; set; } = long.MaxValue;

    /// <summary>
    /// Whether the power is off, so that <see cref="Crash"/> or <see cref="Kill"/> must be called next.
    /// </summary>
    public bool IsOff => _off;

    /// <summary>
    /// Chooses the bit that <see cref="DiskFault.BitRot"/> flips. If it is null, the first bit read is flipped.
    /// </summary>
    public Random? FaultRandom { get; set; }

    /// <summary>
    /// Whether the rules of Windows apply: an open file cannot be replaced, and a mapped file cannot be deleted or
    /// shortened. Both can be renamed.
    /// </summary>
    public bool HasWindowsRules { get; set; }

    internal Lock Gate { get; } = new();

    /// <inheritdoc/>
    public IDiskFile Open(string path, OpenMode mode)
    {
        lock (Gate)
        {
            (MemoryDirectory parent, string name) = Parent(path, "open");
            MemoryNode? node = parent.Names.GetValueOrDefault(name);
            if (node is MemoryDirectory)
            {
                throw new IOException($"open {path}: is a directory");
            }

            if (node is null && mode is OpenMode.Read or OpenMode.ReadWrite)
            {
                Before(new(DiskOperationKind.Open, path));
                throw Missing("open", path);
            }

            if (node is not null && mode == OpenMode.CreateNew)
            {
                throw new IOException($"open {path}: file exists");
            }

            Before(new(node is null ? DiskOperationKind.Create : DiskOperationKind.Open, path));
            if (node is null)
            {
                node = new MemoryInode();
                Change(node, null, "", parent, name);
            }

            var file = new MemoryFile(this, (MemoryInode)node, path, mode != OpenMode.Read, _boot);
            AddUser(file, node);
            return file;
        }
    }

    /// <summary>
    /// Turns the power off. Every operation then fails until <see cref="Crash"/> or <see cref="Kill"/> is called.
    /// </summary>
    public void PowerOff() => _off = true;

    /// <inheritdoc/>
    public long? FreeBytes(string directory)
    {
        lock (Gate)
        {
            return Capacity == long.MaxValue ? null : Capacity - _root.Files().Sum(static file => file.Length);
        }
    }

    internal long NextSequence() => ++_sequence;

    /// <summary>Counts an operation and injects its fault, if any.</summary>
    internal DiskFault Before(DiskOperation operation)
    {
        DiskWait.AssertAllowed(operation.Path);
        ThrowIfOff();
        if (operation.IsEffect && ++Effects >= CrashAtEffect)
        {
            _off = true;
            ThrowIfOff();
        }

        // Faults see the same paths on every system.
        operation =
            OperatingSystem.IsWindows() ? operation with { Path = operation.Path.Replace('\\', '/') } : operation;
        DiskFault fault = Faults?.Invoke(operation) ?? DiskFault.None;
        switch (fault)
        {
            case DiskFault.InputOutput:
                throw new IOException($"{Verb(operation.Kind)} {operation.Path}: input/output error", InputOutputErrno);
            case DiskFault.NoSpace:
                throw new IOException($"{Verb(operation.Kind)} {operation.Path}: no space left on device", NoSpaceErrno);
            case DiskFault.PowerOff:
                _off = true;
                break;
        }

        ThrowIfOff();
        return fault;
    }

    /// <summary>Records a handle or a mapping of a file, if the rules depend on them.</summary>
    internal void AddUser(IDisposable user, MemoryNode file)
    {
        if (HasWindowsRules)
        {
            _users.Add(user, file);
        }
    }

    internal void RemoveUser(IDisposable user)
    {
        lock (Gate)
        {
            _users.Remove(user);
        }
    }

    internal void ThrowIfUsedBy<TUser>(MemoryNode? file, string operation, string path)
    {
        if (_users.Any(user => user.Key is TUser && user.Value == file))
        {
            throw new IOException($"{operation} {path}: permission denied", PermissionDeniedErrno);
        }
    }

    internal void ThrowIfStale(MemoryFile file)
    {
        if (file.Boot != _boot)
        {
            throw new PowerLossException($"{file.Path} was opened before the machine crashed");
        }
    }

    internal void ThrowIfFull(DiskOperation operation, long growth)
    {
        if (growth > 0 && growth > FreeBytes("/"))
        {
            throw new IOException($"{Verb(operation.Kind)} {operation.Path}: no space left on device", NoSpaceErrno);
        }
    }

    public IDiskFile OpenUncached(string path) => Open(path, OpenMode.Read);

    public string? DescribeUser(string path) => null;

    public bool IsLocked(string path) => false;

    private static string Verb(DiskOperationKind kind) => kind switch
    {
        DiskOperationKind.SyncData => "fdatasync",
        DiskOperationKind.Sync or DiskOperationKind.SyncDirectory => "fsync",
        DiskOperationKind.SetLength => "truncate",
        DiskOperationKind.Allocate => "fallocate",
        DiskOperationKind.CreateDirectory => "mkdir",
        DiskOperationKind.Delete or DiskOperationKind.DeleteDirectory => "unlink",
        DiskOperationKind.Create => "open",
        _ => kind.ToString().ToLowerInvariant(),
    };

    private static FileNotFoundException Missing(string operation, string path) => new($"{operation} {path}: no such file or directory", path);

    private void ThrowIfOff()
    {
        if (_off)
        {
            throw new PowerLossException("the simulated machine is off");
        }
    }
}
