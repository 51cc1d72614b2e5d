using Netcd.Core.Runtime.Scheduling;

namespace Netcd.Core.State.Backend;

/// <summary>What a backend needs from the member that owns it.</summary>
/// <param name="OnFault">Is called once, on the backend loop, if the disk fails. The member must then stop.</param>
/// <param name="BeforeCommit">Blocks until the WAL holds everything that was applied.</param>
/// <param name="Pace">Slows jobs and the readers of images down while requests wait, unless it is null.</param>
internal sealed record BackendHooks(Action<Exception> OnFault, Action BeforeCommit, MaintenancePace? Pace)
{
    /// <summary>Returns the hooks for a database that has no WAL and serves no requests.</summary>
    public static BackendHooks Standalone(Action<Exception> onFault) => new(onFault, static () => { }, null);
}
