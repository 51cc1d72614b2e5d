namespace Netcd.Etcd.Flags;

/// <summary>What the number of a flag counts, where people write a unit behind it.</summary>
internal enum FlagUnit
{
    /// <summary>Things, or nothing that has a unit.</summary>
    None,

    /// <summary>Bytes.</summary>
    Bytes,

    /// <summary>Megabytes.</summary>
    Megabytes,

    /// <summary>Milliseconds.</summary>
    Milliseconds,

    /// <summary>Seconds.</summary>
    Seconds,
}
