namespace Netcd.Stress.Probes;

/// <summary>What an operation between two pause sites means for the order of memory accesses.</summary>
public enum Ordering
{
    /// <summary>It is a pause site that the scenarios do not use.</summary>
    Ignored,

    /// <summary>Its order is not emulated.</summary>
    None,

    /// <summary>It is a call of <c>Volatile.Read</c>.</summary>
    Read,

    /// <summary>It is a call of <c>Volatile.Write</c>.</summary>
    Write,

    /// <summary>It is a full fence.</summary>
    Fence,

    /// <summary>It subscribes to an event, after which another thread may call an object that is being built.</summary>
    Subscription,
}

/// <summary>The methods that rewritten code calls, in the servers and in the tool's own process.</summary>
public static class Probe
{
    /// <summary>Precedes a lock, an atomic operation or a call of a concurrent type.</summary>
    public static void Before(int site, int file, Ordering ordering)
    {
        if (!PauseSchedule.IsActive)
        {
            FocusPauses.Visit(site, file, place: 2 * site);
        }
        else if (ordering is not (Ordering.Ignored or Ordering.Subscription))
        {
            if (ordering == Ordering.Write)
            {
                ReorderedCell.OnWrite();
            }

            PauseSchedule.Visit(2 * site);
            if (ordering == Ordering.Read)
            {
                ReorderedCell.OnRead();
            }
            else if (ordering == Ordering.Fence)
            {
                ReorderedCell.OnFence();
            }
        }
    }

    /// <summary>Follows the same operations.</summary>
    public static void After(int site, int file, Ordering ordering)
    {
        int place = (2 * site) + 1;
        if (!PauseSchedule.IsActive)
        {
            FocusPauses.Visit(site, file, place);
        }
        else if (ordering == Ordering.Subscription)
        {
            PauseSchedule.VisitForLong(place);
        }
        else if (ordering != Ordering.Ignored)
        {
            PauseSchedule.Visit(place);
        }
    }

    /// <summary>Precedes a sync of a file, which the sweep makes slow.</summary>
    public static void BeforeSync()
    {
        if (!PauseSchedule.IsActive && Board.SyncDelay is > 0 and int longest)
        {
            Thread.Sleep(Random.Shared.Next(longest));
        }
    }

    public static void Enter(object gate) => HeldLocks.Add(gate, HoldKind.Explicit);

    public static void EnterScope(object gate) => HeldLocks.Add(gate, HoldKind.Scope);

    public static void Exit(object gate) => HeldLocks.Remove(HoldKind.Explicit, gate);

    public static void ExitScope() => HeldLocks.Remove(HoldKind.Scope, gate: null);

    /// <summary>Follows an attempt to take a lock, which <see cref="Enter"/> has already counted as held.</summary>
    public static void AfterTryEnter(bool isTaken)
    {
        if (!isTaken)
        {
            HeldLocks.Remove(HoldKind.Explicit, gate: null);
        }
    }

    /// <summary>Runs a turn of a loop, which counts as holding a lock.</summary>
    public static void RunTurn(Action turn, object loop)
    {
        HeldLocks.Add(loop, HoldKind.Turn);
        try
        {
            turn();
        }
        finally
        {
            HeldLocks.Remove(HoldKind.Turn, loop);
        }
    }

    public static void EndLoop(object loop) => LocksetRule.OnLoopEnded(loop);

    /// <summary>Follows the load of a field that holds a collection, which is then known by that field.</summary>
    public static void Load(object? collection, int field)
    {
        if (!PauseSchedule.IsActive && collection is not null)
        {
            LocksetRule.OnLoaded(collection, field);
        }
    }

    /// <summary>Precedes a read or a change of a collection.</summary>
    public static void Touch(object? collection, int site, bool changes)
    {
        if (!PauseSchedule.IsActive && collection is not null)
        {
            LocksetRule.OnTouched(collection, site, changes);
        }
    }
}
