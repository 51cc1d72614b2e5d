namespace Netcd.Core.Bootstrap;

/// <summary>The state of the root password variables that etcd ignores, and that apply only to a bootstrap.</summary>
internal enum RootPasswordUse
{
    /// <summary>The member has no such variable.</summary>
    None,

    /// <summary>A password is required, but it is empty or missing.</summary>
    Missing,

    /// <summary>There is a password.</summary>
    Given,
}
