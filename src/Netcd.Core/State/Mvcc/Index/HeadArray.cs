using System.Runtime.CompilerServices;

namespace Netcd.Core.State.Mvcc.Index;

/// <summary>
/// The heads of a branch's separators, stored inline. Unused slots hold [long.MaxValue], which is never a valid
/// <see cref="KeyHead"/>.
/// </summary>
[InlineArray(Capacity)]
internal struct HeadArray
{
    public const int Capacity = 64;

    private long _first;
}
