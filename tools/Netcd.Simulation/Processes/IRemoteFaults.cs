namespace Netcd.Simulation.Processes;

/// <summary>The source of the faults in a run against real members.</summary>
internal interface IRemoteFaults
{
    /// <summary>Causes faults until <see cref="Stop"/> is called and the last one has ended.</summary>
    Task RunAsync();

    /// <summary>Lets no further fault begin.</summary>
    void Stop();

    /// <summary>Reports a violation for each member that is known to have exited without a fault.</summary>
    Task NoticeExitsAsync();
}
