namespace Netcd.Etcdctl.Access;

/// <summary>What a permission allows.</summary>
[Flags]
internal enum Operations
{
    None = 0,
    Read = 1,
    Write = 2,
    ReadWrite = Read | Write,
}
