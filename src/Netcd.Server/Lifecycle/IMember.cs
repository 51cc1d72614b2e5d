using Netcd.Server.Hosting;

namespace Netcd.Server.Lifecycle;

/// <summary>A server that a process can start and stop.</summary>
internal interface IMember
{
    /// <summary>
    /// Completes when the member has stopped. It fails with a <see cref="MemberFaultedException"/> after a fatal error.
    /// </summary>
    Task Stopped { get; }

    /// <summary>
    /// Binds the ports, opens the data and joins the cluster. The task completes when clients are served.
    /// </summary>
    /// <exception cref="MemberStartException">Startup failed for a reason that the user can fix.</exception>
    /// <exception cref="MemberFaultedException">The member hit a fatal error.</exception>
    /// <exception cref="OperationCanceledException">The member was stopped before it served clients.</exception>
    Task StartAsync();

    /// <summary>
    /// Stops gracefully: rejects new requests, lets running ones finish, transfers leadership and flushes the data. You
    /// can call it more than once, during <see cref="StartAsync"/>, and after a failed start.
    /// </summary>
    Task StopAsync();
}
