namespace Netcd.Core.State.Mvcc.Index;

/// <summary>Receives the keys that a range deletion removes.</summary>
internal interface IKeyVisitor
{
    /// <summary>Called in order for each existing key, with its <paramref name="state"/> before the deletion.</summary>
    void Visit(ReadOnlySpan<byte> key, in KeyState state);
}
