namespace Netcd.Core.Replication.Apply;

/// <summary>What an entry of the <see cref="RuleSwitch"/> does. The numbers are stored in the Raft log.</summary>
internal enum RuleChange
{
    /// <summary>The entry is no switch.</summary>
    None = 0,

    /// <summary>Later entries are applied as in netcd 0.4. Only netcd 0.5 to 0.9 proposed this.</summary>
    ToLegacy = 1,

    /// <summary>Later entries follow the cluster version.</summary>
    ToClusterVersion = 2,

    /// <summary>
    /// Later entries follow the cluster version, and every member removes the empty record of a bumped revision,
    /// because netcd 0.4 may have removed it on only some of them. A member of etcd would keep it.
    /// </summary>
    ToClusterVersionWithoutEtcd = 3,
}
