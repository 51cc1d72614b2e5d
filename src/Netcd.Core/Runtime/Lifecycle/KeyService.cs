namespace Netcd.Core.Runtime.Lifecycle;

/// <summary>The requests for keys that a member serves.</summary>
internal enum KeyService
{
    None,
    SerializableReads,

    /// <summary>None is refused, but the host lets them wait until the member is ready.</summary>
    OnceReady,
    All,
}
