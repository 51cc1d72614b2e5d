namespace Netcd.Stress.Probes;

/// <summary>How a lock was taken, which decides how its release is recognized.</summary>
internal enum HoldKind
{
    Explicit,
    Scope,
    Turn,
}

/// <summary>The locks that a thread holds at one moment, as an immutable list with the innermost first.</summary>
internal sealed class HeldLocks(object gate, HoldKind kind, HeldLocks? outer)
{
    [ThreadStatic]
    private static HeldLocks? _current;

    private readonly object _gate = gate;
    private readonly HoldKind _kind = kind;
    private readonly HeldLocks? _outer = outer;

    /// <summary>The locks of this thread, or null if it holds none.</summary>
    public static HeldLocks? Current => _current;

    /// <summary>The loop whose turn is running, if any.</summary>
    public object? Loop => _kind == HoldKind.Turn ? _gate : _outer?.Loop;

    public static void Add(object gate, HoldKind kind) => _current = new HeldLocks(gate, kind, _current);

    /// <summary>Removes the innermost lock of a kind. Unless the gate is null, it must match too.</summary>
    public static void Remove(HoldKind kind, object? gate) => _current = _current?.Without(kind, gate);

    public bool Overlaps(HeldLocks? other) =>
        other is not null && (other.Contains(_gate) || _outer?.Overlaps(other) == true);

    /// <inheritdoc/>
    public override string ToString() =>
        (_kind == HoldKind.Turn ? "a loop's turn" : "a lock") + (_outer is null ? "" : $" in {_outer}");

    private bool Contains(object gate) => _gate == gate || _outer?.Contains(gate) == true;

    private HeldLocks? Without(HoldKind kind, object? gate) => _kind == kind && (gate is null || gate == _gate)
        ? _outer
        : new HeldLocks(_gate, _kind, _outer?.Without(kind, gate));
}
