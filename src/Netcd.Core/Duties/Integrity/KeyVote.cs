namespace Netcd.Core.Duties.Integrity;

/// <summary>Decides whose keys are right, from hashes or fingerprints that were taken at the same point.</summary>
/// <remarks>
/// The more harm a wrong decision does, the more members must support it. Stopping or repairing a member takes a
/// majority of the voters, because only they have acknowledged the writes. An alarm counts learners too, as in etcd.
/// The source of a repair needs a majority only of those that respond, because the member that is being repaired cannot
/// vote. A received file needs one witness, because it must only be shown to be undamaged.
/// </remarks>
/// <param name="states">The state of each member that has given one.</param>
internal sealed class KeyVote<TState>(IReadOnlyDictionary<ulong, TState> states)
    where TState : notnull
{
    /// <summary>Returns the members whose keys differ from those of one member.</summary>
    public ulong[] Against(ulong member) => [.. states.Keys.Where(id => !states[id].Equals(states[member]))];

    /// <summary>Returns the members that agree with a majority of an electorate, or null if there is none.</summary>
    public ulong[]? Majority(IReadOnlyCollection<ulong> electorate) =>
        states.Keys.GroupBy(id => states[id]).FirstOrDefault(group => KeyVote.IsMajority(group, electorate))?.ToArray();

    /// <summary>Returns whether a majority of the members that have responded agrees with one of them.</summary>
    public bool Supports(ulong member) => Majority([.. states.Keys])?.Contains(member) == true;

    /// <summary>Returns whether any other member agrees with one member.</summary>
    public bool HasWitness(ulong member) => Against(member).Length < states.Count - 1;

    /// <summary>Returns the members whose dispute with one member counts against it if there is no majority.</summary>
    /// <param name="member">The member.</param>
    /// <param name="voters">All voters, including silent ones.</param>
    /// <param name="isNamed">Returns whether an earlier majority has outvoted a member.</param>
    /// <returns>Those rivals, and whether the remaining voters could still form a majority with the member.</returns>
    public (ulong[] Rivals, bool CanBeRight) Dispute(
        ulong member, IReadOnlyCollection<ulong> voters, Func<ulong, bool> isNamed)
    {
        // Neither a learner nor a member that a majority has named casts doubt on another member. A voter that was not
        // compared may yet agree, as the last etcd of a migration often does.
        ulong[] rivals = [.. Against(member).Where(id => voters.Contains(id) && !isNamed(id))];
        return (rivals, KeyVote.IsMajority(voters.Except(rivals), voters));
    }
}

/// <summary>The rules of <see cref="KeyVote{TState}"/> that need no states.</summary>
internal static class KeyVote
{
    public static bool IsMajority(IEnumerable<ulong> members, IReadOnlyCollection<ulong> electorate) =>
        members.Count(electorate.Contains) > electorate.Count / 2;
}
