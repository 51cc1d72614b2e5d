namespace Netcd.Server.Preflight;

/// <summary>The kinds of findings, in the order in which they are printed.</summary>
internal enum FindingKind
{
    /// <summary>A feature that netcd switches on and etcd lacks.</summary>
    Enables,

    /// <summary>A rule to follow while the cluster has members of etcd.</summary>
    Precaution,

    /// <summary>Something that a dry run cannot examine.</summary>
    Unchecked,

    Warning,

    /// <summary>The member would not start, or would not work. Only this kind fails the check.</summary>
    Error,
}
