namespace Netcd.Core.Replication.Peers;

/// <summary>The program that another member runs, as far as it matters for applying entries.</summary>
internal enum PeerProgram
{
    /// <summary>The member has not connected since this member started.</summary>
    Unknown,

    /// <summary>Upstream etcd.</summary>
    Etcd,

    /// <summary>Any release of netcd that may be in the cluster.</summary>
    Netcd,
}
