namespace Netcd.Simulation.Runs;

/// <summary>
/// The wider generators of a profile. They are separate kinds, because a server that fails one kind in every run would
/// hide how it handles the others. Watchers of such a profile also start at the edges of the history.
/// </summary>
/// <param name="Clients">The number of clients that mix transactions and compactions.</param>
internal sealed record Breadth(int Clients)
{
    /// <summary>Whether the operations of a transaction may overlap in any way.</summary>
    public bool RepeatsKeys { get; init; }

    /// <summary>Whether transactions that write may also read old and future revisions.</summary>
    public bool ReadsRevisionsInWrites { get; init; }

    /// <summary>The number of clients that call the Lock and Election services of real members.</summary>
    public int Candidates { get; init; }
}
