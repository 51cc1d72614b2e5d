namespace Netcd.Core.State.Membership;

/// <summary>Says whether lists of peer URLs name the same addresses.</summary>
internal interface IUrlComparer
{
    /// <summary>Compares two lists without regard to their order. May wait for a resolver of host names.</summary>
    bool AreSame(IReadOnlyList<string> left, IReadOnlyList<string> right);
}
