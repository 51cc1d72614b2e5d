namespace Netcd.Core.Replication.Peers;

/// <summary>The program that another member runs, as far as it matters for applying entries.</summary>
internal enum PeerProgram
{
    /// <summary>The member has not connected since this member started.</summary>
    Unknown,

    /// <summary>Upstream etcd.</summary>
    Etcd,

    /// <summary>A netcd release before 0.5, which applies every entry as etcd 3.5 does.</summary>
    LegacyNetcd,

    /// <summary>netcd 0.5 or later.</summary>
    Netcd,
}
