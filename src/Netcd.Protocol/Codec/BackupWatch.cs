namespace Netcd.Protocol.Codec;

/// <summary>Identifies the watch of <c>etcdctl backup</c>, for which early compactions wait.</summary>
internal static class BackupWatch
{
    /// <summary>The watch ID, which spells "netcdbk". To etcd, it is an ID like any other.</summary>
    public const long Id = 0x6e_65_74_63_64_62_6b;
}
