namespace Netcd.Core.State.Backend;

/// <summary>Work that the backend loop does after a commit, on behalf of a waiting caller.</summary>
internal interface IBackendRequest
{
    /// <summary>
    /// Does the work and completes the caller's task. If the work fails, only the caller is affected.
    /// </summary>
    void Run();

    /// <summary>Fails the caller's task.</summary>
    void Fail(Exception fault);
}
