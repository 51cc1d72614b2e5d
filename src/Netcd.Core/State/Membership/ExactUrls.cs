namespace Netcd.Core.State.Membership;

/// <summary>Compares URLs as texts.</summary>
internal sealed class ExactUrls : IUrlComparer
{
    /// <summary>The comparer.</summary>
    public static readonly ExactUrls Instance = new();

    /// <inheritdoc/>
    public bool AreSame(IReadOnlyList<string> left, IReadOnlyList<string> right) =>
        left.Order(StringComparer.Ordinal).SequenceEqual(right.Order(StringComparer.Ordinal));
}
