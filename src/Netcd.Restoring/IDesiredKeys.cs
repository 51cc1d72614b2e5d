using Google.Protobuf;

namespace Netcd.Restoring;

/// <summary>The state to which an import or an undo brings some keys.</summary>
internal interface IDesiredKeys
{
    int Count { get; }

    ByteString KeyAt(int index);

    /// <summary>Returns the value, or null if the key is to be deleted.</summary>
    ByteString? ValueAt(int index);

    /// <summary>Returns the lease that the key had with that value, or 0.</summary>
    long LeaseAt(int index);

    /// <summary>Returns the size of the write, without reading the value.</summary>
    int SizeAt(int index);
}
